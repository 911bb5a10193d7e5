// A broadcast node with a goroutine for each message. Without an argument, nothing guards the list of values.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	state  sync.Mutex
	peers  []any
	values = []any{}
)

func send(m message) { json.NewEncoder(os.Stdout).Encode(m) }

func handle(request message) {
	if len(os.Args) > 1 {
		state.Lock()
		defer state.Unlock()
	}
	kind := request.Body["type"].(string)
	reply := map[string]any{"type": kind + "_ok", "in_reply_to": request.Body["msg_id"]}
	switch kind {
	case "init":
		peers = request.Body["node_ids"].([]any)
	case "broadcast":
		for _, peer := range peers {
			send(message{request.Dest, peer.(string), map[string]any{"type": "store", "value": request.Body["message"]}})
		}
	case "store":
		values = append(values, request.Body["value"]) // race
		return
	case "read":
		reply["messages"] = values // race
	}
	send(message{request.Dest, request.Src, reply})
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var request message
		json.Unmarshal(lines.Bytes(), &request)
		go handle(request)
	}
}
