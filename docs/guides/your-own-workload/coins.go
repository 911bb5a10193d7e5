package main

import (
	"encoding/json"
	"fmt"
	"net/http"
)

func generate(draw Draw) Op {
	return Op{"f": draw.Choice("earn", "spend")}
}

func invoke(node string, op Op) (any, error) {
	response, err := http.Post(fmt.Sprintf("http://%s:8000/%s/%s", node, op["f"], op["key"]), "", nil)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode >= 500 {
		return nil, fmt.Errorf("HTTP %d", response.StatusCode)
	}
	if response.StatusCode >= 400 {
		return nil, fmt.Errorf("%w: HTTP %d", ErrFail, response.StatusCode)
	}
	var result any
	err = json.NewDecoder(response.Body).Decode(&result)
	return result, err
}

func main() {
	Workload[any]{
		Checker:        "serial",
		CheckerOptions: map[string]any{"observe": []string{"balance"}},
		Generate:       generate,
		Invoke:         invoke,
	}.Main()
}
