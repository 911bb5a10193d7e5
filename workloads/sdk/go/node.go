// A node's side of the protocol: messages in and out, requests to others, timers. Copy it beside your program.
//
//	func main() {
//		node := NewNode()
//		node.On("echo", func(request Message) (Body, error) {
//			return Body{"type": "echo_ok", "echo": request.Body["echo"]}, nil
//		})
//		node.Run()
//	}
//
// Handlers, callbacks and timers run one at a time, so they need no locks. While one of them waits in node.RPC() or
// node.Sleep(), others run: what it knew before the call may have changed after it.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"time"
)

// Body is what a message says. Numbers in it are of type json.Number, so that none is rounded.
type Body map[string]any

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// RPCError is an error as the protocol has it. A handler that returns it answers with it.
type RPCError struct {
	Code int64
	Text string
}

func (e RPCError) Error() string { return fmt.Sprintf("error %d: %s", e.Code, e.Text) }

type Node struct {
	ID    string   // Known from init on, as are the peers.
	Peers []string // The other nodes.

	turn      sync.Mutex // Held by what runs: a handler, a callback or a timer. Guards all below and what they share.
	out       *json.Encoder
	handlers  map[string]func(Message) (Body, error)
	timers    []func()
	callbacks map[int64]func(Body) // By msg_id.
	lastMsgID int64
}

func NewNode() *Node {
	n := &Node{
		out:       json.NewEncoder(os.Stdout),
		handlers:  map[string]func(Message) (Body, error){},
		callbacks: map[int64]func(Body){},
	}
	n.On("init", n.init)
	return n
}

// On sets the handler of a type of message. It returns the reply's body, or nil to reply later or never.
func (n *Node) On(kind string, handler func(Message) (Body, error)) { n.handlers[kind] = handler }

// Every does something again and again, from init on.
func (n *Node) Every(interval time.Duration, action func()) {
	n.timers = append(n.timers, func() {
		for {
			time.Sleep(interval)
			n.turn.Lock()
			action()
			n.turn.Unlock()
		}
	})
}

func (n *Node) Send(dest string, body Body) {
	if err := n.out.Encode(Message{n.ID, dest, body}); err != nil {
		log.Fatal(err)
	}
}

func (n *Node) Reply(request Message, body Body) {
	n.Send(request.Src, with(body, "in_reply_to", request.Body["msg_id"]))
}

// Call sends a request. The callback gets the reply's body, or is never called: messages get lost.
func (n *Node) Call(dest string, body Body, callback func(Body)) int64 {
	n.lastMsgID++
	n.callbacks[n.lastMsgID] = callback
	n.Send(dest, with(body, "msg_id", n.lastMsgID))
	return n.lastMsgID
}

// RPC sends a request to a node or a service, waits, and returns the reply's body. Code 0 of an RPCError means that no
// reply came in time, and that the request may have been carried out all the same.
func (n *Node) RPC(dest string, body Body, timeout time.Duration) (Body, error) {
	replies := make(chan Body, 1)
	msgID := n.Call(dest, body, func(reply Body) { replies <- reply })
	n.turn.Unlock()
	var reply Body
	select {
	case reply = <-replies:
	case <-time.After(timeout):
	}
	n.turn.Lock()
	delete(n.callbacks, msgID)
	if reply == nil {
		return nil, RPCError{0, fmt.Sprintf("%s did not answer %v within %v", dest, body["type"], timeout)}
	}
	if reply["type"] == "error" {
		return nil, RPCError{Int(reply["code"]), fmt.Sprint(reply["text"])}
	}
	return reply, nil
}

// Sleep waits while others run, as RPC does; in time.Sleep all would wait.
func (n *Node) Sleep(duration time.Duration) {
	n.turn.Unlock()
	time.Sleep(duration)
	n.turn.Lock()
}

// Run handles messages until there are no more.
func (n *Node) Run() {
	in := json.NewDecoder(os.Stdin)
	in.UseNumber()
	for {
		var message Message
		err := in.Decode(&message)
		n.turn.Lock() // Here, so that messages are handled in the order in which they came.
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			log.Fatal(err)
		}
		go func() {
			n.handle(message)
			n.turn.Unlock()
		}()
	}
}

func (n *Node) handle(message Message) {
	if id, isReply := message.Body["in_reply_to"]; isReply {
		callback := n.callbacks[Int(id)]
		delete(n.callbacks, Int(id))
		if callback != nil {
			callback(message.Body)
		}
		return
	}
	kind, _ := message.Body["type"].(string)
	handler := n.handlers[kind]
	if handler == nil {
		handler = func(Message) (Body, error) { return nil, RPCError{10, "this node knows no " + kind} }
	}
	reply, err := handler(message)
	var refusal RPCError
	if errors.As(err, &refusal) {
		reply = Body{"type": "error", "code": refusal.Code, "text": refusal.Text}
	} else if err != nil {
		log.Fatal(err)
	}
	if reply != nil && message.Body["msg_id"] != nil {
		n.Reply(message, reply)
	}
}

func (n *Node) init(request Message) (Body, error) {
	n.ID = request.Body["node_id"].(string)
	for _, name := range List(request.Body["node_ids"]) {
		if name != n.ID {
			n.Peers = append(n.Peers, name.(string))
		}
	}
	for _, timer := range n.timers {
		go timer()
	}
	return Body{"type": "init_ok"}, nil
}

func with(body Body, name string, value any) Body {
	longer := Body{name: value}
	for other, its := range body {
		longer[other] = its
	}
	return longer
}

// Int is a number of a message as an integer.
func Int(value any) int64 {
	number, err := value.(json.Number).Int64()
	if err != nil {
		log.Panic(err)
	}
	return number
}

// List is an array of a message; null has no elements.
func List(value any) []any {
	list, _ := value.([]any)
	return list
}

// Keys are the elements of a set, in any order.
func Keys(set map[any]bool) []any {
	keys := []any{}
	for key := range set {
		keys = append(keys, key)
	}
	return keys
}
