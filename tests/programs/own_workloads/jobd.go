// A job queue. A job that was taken is invisible for one second, unless it is acknowledged. usage: jobd [BUG]
package main

import (
	"encoding/json"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

type job struct {
	ID     int
	Leased time.Time
}

var (
	bug    = strings.Join(os.Args[1:], "")
	lock   sync.Mutex
	queues = map[string][]*job{}
)

func take(queue string) any {
	for _, next := range queues[queue] {
		if time.Since(next.Leased) < time.Second {
			continue
		}
		if bug == "racy-take" {
			lock.Unlock()
			time.Sleep(5 * time.Millisecond) // as for a write to a database
			lock.Lock()
		}
		next.Leased = time.Now()
		return next.ID
	}
	return nil
}

func acknowledge(queue string, id int) bool {
	for i, each := range queues[queue] {
		if each.ID == id {
			queues[queue] = append(queues[queue][:i], queues[queue][i+1:]...)
			return true
		}
	}
	return false
}

func handle(response http.ResponseWriter, request *http.Request) {
	lock.Lock()
	defer lock.Unlock()
	queue := request.FormValue("queue")
	id, _ := strconv.Atoi(request.FormValue("job"))
	var result any = true
	switch request.URL.Path {
	case "/push":
		queues[queue] = append(queues[queue], &job{ID: id})
	case "/take":
		result = take(queue)
	case "/ack":
		result = acknowledge(queue, id)
	}
	if bug != "forgets-leases" || request.URL.Path != "/take" {
		saved, _ := json.Marshal(queues)
		if os.WriteFile("jobs.tmp", saved, 0o600) != nil || os.Rename("jobs.tmp", "jobs.json") != nil {
			os.Exit(1)
		}
	}
	json.NewEncoder(response).Encode(result)
}

func main() {
	if saved, err := os.ReadFile("jobs.json"); err == nil {
		json.Unmarshal(saved, &queues)
	}
	panic(http.ListenAndServe(":8000", http.HandlerFunc(handle)))
}
