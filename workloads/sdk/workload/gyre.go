// The library for workload programs: your own operations and your own checks. Copy it next to your workload, fill in a
// Workload, and call its Main. Operations, results and states are JSON values. A panic is a mistake in the workload.
// docs/reference/workload-programs.md describes all functions.

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"sync"
	"time"
)

// Op is an operation: "f", its arguments, and the fields that gyre adds. Numbers from gyre are float64.
type Op map[string]any

func (op Op) Str(field string) string { return op[field].(string) }
func (op Op) Int(field string) int    { return int(op[field].(float64)) }

// ErrFail is for Invoke to wrap or return if the operation did not take effect and never will.
var ErrFail = errors.New("failed")

// Any is the expected result of Step if every result is allowed.
var Any = anyResult{}

type anyResult struct{}

// Invoker runs one operation inside the simulation. After an error, the outcome is unknown, unless it is definite.
type Invoker func(node string, op Op) (any, error)

// Workload has a model with states of type S. Each field is optional, except Generate and one of Invoke and Connect.
type Workload[S any] struct {
	Generate func(draw Draw) Op
	Invoke   Invoker
	Connect  func(node string) (Invoker, error) // Instead of Invoke, for clients that have their own connection.
	Setup    func(node string) error            // Is repeated until it succeeds.
	Definite []error                            // Errors of Invoke that count as ErrFail.
	Nodes    []string                           // The nodes that clients use; by default all.

	Initial S
	Step    func(state S, op Op) (next S, expected any)
	Timed   bool // Whether Step gets op["time"], for Elapsed.

	Check      func(history []Op) *Violation
	Final      []Op // Operations to invoke on each node after the system has recovered.
	CheckFinal func(history []Op, final Op) *Violation

	Checker        string // The name of a built-in checker.
	CheckerOptions map[string]any
}

// Violation is the result of a check that fails.
type Violation struct {
	Message string `json:"message"`
	Ops     []int  `json:"ops"`
	Where   string `json:"where"`
}

// Violated takes the operations of the history that prove the violation.
func Violated(message string, ops ...Op) *Violation {
	_, file, line, _ := runtime.Caller(1)
	violation := &Violation{message, []int{}, fmt.Sprintf("%s:%d", filepath.Base(file), line)}
	for _, op := range ops {
		violation.Ops = append(violation.Ops, op.Int("index"))
	}
	return violation
}

// Draw is the only source of randomness for Generate. Shrinking moves each draw towards its first possible value.
type Draw struct {
	Index int // Unique for each operation, and unchanged by shrinking.
}

// Integer includes both bounds.
func (Draw) Integer(low, high int) int { return low + ask[int](Op{"draw": high - low + 1}) }

// Choice returns one of the options. Half of all seeds prefer some options to others.
func (Draw) Choice(options ...any) any {
	return options[ask[int](Op{"draw": len(options), "mix": true})]
}

// Earlier returns an earlier successful operation with that "f", including its "result", or nil.
func (Draw) Earlier(f string) Op { return ask[Op](Op{"earlier": f}) }

// Choose is for Step, if the system is free to pick any of the options. gyre tries all of them.
func Choose[T any](options ...T) T { return options[ask[int](Op{"draw": len(options)})] }

// Elapsed is for Step: whether `seconds` have passed between two op["time"]. gyre tries both if both are possible.
func Elapsed(since, now any, seconds float64) bool {
	from, to := since.([]any), now.([]any)
	if end, isKnown := from[1].(float64); isKnown && to[0].(float64)-end > seconds {
		return true
	}
	if end, isKnown := to[1].(float64); isKnown && end-from[0].(float64) < seconds {
		return false
	}
	return Choose(false, true)
}

// Main serves gyre's requests, and does not return.
func (w Workload[S]) Main() {
	if fd, err := strconv.Atoi(os.Getenv("GYRE_WORKLOAD_FD")); err == nil {
		socket := os.NewFile(uintptr(fd), "gyre")
		fromGyre, toGyre = json.NewDecoder(socket), json.NewEncoder(socket)
		w.serveModel()
	}
	fromGyre, toGyre = json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // Prints must not interleave with messages.
	w.serveDriver()
}

var (
	fromGyre *json.Decoder
	toGyre   *json.Encoder
	sending  sync.Mutex
)

func receive[T any]() (message T) {
	if err := fromGyre.Decode(&message); err == io.EOF {
		os.Exit(0)
	} else if err != nil {
		panic(err)
	}
	return message
}

func send(message Op) {
	sending.Lock()
	defer sending.Unlock()
	if err := toGyre.Encode(message); err != nil {
		panic(err)
	}
}

func ask[T any](question Op) T {
	send(question)
	return receive[struct{ Value T }]().Value
}

// A state travels as JSON, which would silently drop an unexported field.
func checkExported(t reflect.Type, seen map[reflect.Type]bool) {
	if seen[t] || reflect.PointerTo(t).Implements(reflect.TypeOf((*json.Marshaler)(nil)).Elem()) {
		return
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Array, reflect.Map, reflect.Pointer, reflect.Slice:
		checkExported(t.Elem(), seen)
	case reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			if field := t.Field(i); !field.IsExported() && !field.Anonymous {
				panic(fmt.Sprintf("the model's state must be JSON: export the field %s of %s", field.Name, t))
			}
			checkExported(t.Field(i).Type, seen)
		}
	}
}

func (w Workload[S]) describe() Op {
	checkExported(reflect.TypeOf(&w.Initial), map[reflect.Type]bool{})
	methods := []string{}
	for name, has := range map[string]bool{"generate": w.Generate != nil, "invoke": w.Invoke != nil || w.Connect != nil,
		"step": w.Step != nil, "check": w.Check != nil, "check_final": w.CheckFinal != nil} {
		if has {
			methods = append(methods, name)
		}
	}
	return Op{"version": 1, "methods": methods, "initial": w.Initial, "timed": w.Timed, "final": w.Final,
		"checker": w.Checker, "checker_options": w.CheckerOptions, "nodes": w.Nodes}
}

func (w Workload[S]) violationIn(history []Op) *Violation {
	if w.Check != nil {
		if violation := w.Check(history); violation != nil {
			return violation
		}
	}
	for _, op := range history {
		if w.CheckFinal == nil || op["final"] != true || op["outcome"] != "ok" {
			continue
		}
		if violation := w.CheckFinal(history, op); violation != nil {
			violation.Ops = append(violation.Ops, op.Int("index"))
			return violation
		}
	}
	return nil
}

type modelRequest[S any] struct {
	Type    string
	Index   int
	State   S
	Op      Op
	History []Op
}

// The workload outside the simulation.
func (w Workload[S]) serveModel() {
	for {
		switch request := receive[modelRequest[S]](); request.Type {
		case "describe":
			send(Op{"workload": w.describe()})
		case "generate":
			send(Op{"op": w.Generate(Draw{request.Index})})
		case "step":
			state, expected := w.Step(request.State, request.Op)
			next := Op{"state": state}
			if _, isAny := expected.(anyResult); !isAny {
				next["result"] = expected
			}
			send(Op{"next": next})
		case "check":
			send(Op{"violation": w.violationIn(request.History)})
		}
	}
}

type driverMessage struct {
	Src, Dest string
	Body      struct {
		Type, Node string
		Op         Op
		MsgID      int      `json:"msg_id"`
		NodeIDs    []string `json:"node_ids"`
	}
}

func (m driverMessage) reply(body Op) {
	body["type"], body["in_reply_to"] = m.Body.Type+"_ok", m.Body.MsgID
	send(Op{"src": m.Dest, "dest": m.Src, "body": body})
}

func (w Workload[S]) setUp(node string) {
	last := ""
	for err := w.Setup(node); err != nil; err = w.Setup(node) {
		if err.Error() != last {
			last = err.Error()
			fmt.Fprintf(os.Stderr, "Waiting for %s: %s\n", node, last)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// Ends after an unknown outcome, since gyre then replaces the client.
func (w Workload[S]) runClient(requests <-chan driverMessage) {
	invoke := w.Invoke
	for message := range requests {
		var err error
		if invoke == nil {
			if invoke, err = w.Connect(message.Body.Node); err != nil {
				invoke = nil
				message.reply(Op{"outcome": "fail", "error": err.Error()})
				continue
			}
		}
		result, err := invoke(message.Body.Node, message.Body.Op)
		if err == nil {
			message.reply(Op{"outcome": "ok", "result": result})
			continue
		}
		isDefinite := errors.Is(err, ErrFail)
		for _, definite := range w.Definite {
			isDefinite = isDefinite || errors.Is(err, definite)
		}
		if !isDefinite {
			message.reply(Op{"outcome": "unknown", "error": err.Error()})
			return
		}
		message.reply(Op{"outcome": "fail", "error": err.Error()})
	}
}

// The workload inside the simulation. Each client has its own goroutine.
func (w Workload[S]) serveDriver() {
	clients := map[string]chan driverMessage{}
	for {
		message := receive[driverMessage]()
		if message.Body.Type == "init" {
			for i := 0; w.Setup != nil && i < len(message.Body.NodeIDs); i++ {
				w.setUp(message.Body.NodeIDs[i])
			}
			message.reply(Op{})
			continue
		}
		if clients[message.Src] == nil {
			clients[message.Src] = make(chan driverMessage, 1)
			go w.runClient(clients[message.Src])
		}
		clients[message.Src] <- message
	}
}
