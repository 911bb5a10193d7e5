// An echo node that counts the requests of each client. Without an argument, nothing guards the map.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
)

var (
	state    sync.Mutex
	requests = map[string]int{}
)

func count(client string) {
	if len(os.Args) > 1 {
		state.Lock()
		defer state.Unlock()
	}
	requests[client]++ // race
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var request map[string]any
		json.Unmarshal(lines.Bytes(), &request)
		go func() {
			count(request["src"].(string))
			body := request["body"].(map[string]any)
			body["type"], body["in_reply_to"] = body["type"].(string)+"_ok", body["msg_id"]
			json.NewEncoder(os.Stdout).Encode(map[string]any{"src": request["dest"], "dest": request["src"], "body": body})
		}()
	}
}
