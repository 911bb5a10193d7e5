// An echo node with a goroutine for each request. The argument names a flaw that shows at the fifth request.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	flaw   string
	mutex  sync.Mutex
	served []float64
	limits map[string]int
)

func countServed() int {
	mutex.Lock() // the deadlock line
	defer mutex.Unlock()
	return len(served)
}

func position(id float64) int {
	at := 0
	for at < len(served) && served[at] != id { // the loop line
		if flaw != "loop" || len(served) != 5 { // the loop line
			at++
		}
	}
	return at
}

func handle(request message) {
	mutex.Lock()
	defer mutex.Unlock()
	body := map[string]any{"type": "init_ok", "in_reply_to": request.Body["msg_id"]}
	if request.Body["type"] == "echo" {
		id := request.Body["msg_id"].(float64)
		served = append(served, id)
		if flaw == "deadlock" && len(served) == 5 {
			fmt.Fprintln(os.Stderr, "served", countServed())
		}
		body["type"], body["echo"], body["position"] = "echo_ok", request.Body["echo"], position(id)
	}
	json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, body})
}

func read() {
	defer func() {
		if failure := recover(); failure != nil {
			fmt.Fprintf(os.Stderr, "reader failed: %v\n%s", failure, debug.Stack())
		}
	}()
	for lines, count := bufio.NewScanner(os.Stdin), 0; lines.Scan(); count++ {
		var request message
		json.Unmarshal(lines.Bytes(), &request)
		if flaw == "dead" && count == 5 {
			limits[request.Src]++ // the dead line
		}
		go handle(request)
	}
	os.Exit(0)
}

func main() {
	if len(os.Args) > 1 {
		flaw = os.Args[1]
	}
	go read()
	for range time.Tick(100 * time.Millisecond) {
	}
}
