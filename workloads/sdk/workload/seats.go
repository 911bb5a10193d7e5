// A workload for a seat reservation service: what its clients do, and what a correct service would answer.
package main

import (
	"fmt"
	"net/http"
	"syscall"
	"time"
)

var client = http.Client{Timeout: 2 * time.Second}

func generate(draw Draw) Op {
	return Op{"f": draw.Choice("hold", "release"), "key": draw.Integer(0, 2), "who": draw.Choice("ann", "bob")}
}

func invoke(node string, op Op) (any, error) {
	response, err := client.Post(fmt.Sprintf("http://%s:8000/%s/%d/%s", node, op["f"], op.Int("key"), op["who"]), "", nil)
	if err != nil {
		return nil, err
	}
	return response.StatusCode, response.Body.Close()
}

// The model of one key: who holds the seat.
func step(holder string, op Op) (string, any) {
	if op["f"] == "hold" && holder == "" {
		return op.Str("who"), 200
	}
	if op["f"] == "release" && holder == op["who"] {
		return "", 200
	}
	return holder, 409
}

func main() {
	// After any other error of invoke, the operation may or may not have taken effect.
	definite := []error{syscall.ECONNREFUSED}
	Workload[string]{Generate: generate, Invoke: invoke, Step: step, Definite: definite}.Main()
}
