// A job queue with leases: take returns the oldest job that nobody has taken within the last second.
package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"syscall"
	"time"
)

type modelJob struct {
	ID    int
	Taken any // the time of the last take, or nil
}

var client = http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

func generate(draw Draw) Op {
	f, queue := draw.Choice("take", "push", "ack"), draw.Integer(0, 4)
	if f == "push" {
		return Op{"f": "push", "key": queue, "job": draw.Index}
	}
	if taken := draw.Earlier("take"); f == "ack" && taken != nil && taken["result"] != nil {
		return Op{"f": "ack", "key": taken["key"], "job": taken["result"]}
	}
	return Op{"f": "take", "key": queue}
}

func invoke(node string, op Op) (result any, err error) {
	response, err := client.Post(fmt.Sprintf("http://%s:8000/%s?queue=%v&job=%v", node, op["f"], op["key"], op["job"]), "", nil)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	err = json.NewDecoder(response.Body).Decode(&result)
	return result, err
}

func step(jobs []modelJob, op Op) ([]modelJob, any) {
	if op["f"] == "push" {
		return append(jobs, modelJob{ID: op.Int("job")}), true
	}
	for i, job := range jobs {
		if op["f"] == "ack" && job.ID == op.Int("job") {
			return append(jobs[:i], jobs[i+1:]...), true
		}
		if op["f"] == "take" && (job.Taken == nil || Elapsed(job.Taken, op["time"], 1)) {
			jobs[i].Taken = op["time"]
			return jobs, job.ID
		}
	}
	if op["f"] == "ack" {
		return jobs, false
	}
	return jobs, nil
}

func main() {
	Workload[[]modelJob]{Generate: generate, Invoke: invoke, Definite: []error{syscall.ECONNREFUSED},
		Initial: []modelJob{}, Step: step, Timed: true}.Main()
}
