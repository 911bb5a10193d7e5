// The library for workload programs: your own operations and your own checks. Fill in a Workload, and call its
// Main. Operations, results and states are JSON values. A panic is a mistake in the workload.
// docs/reference/workload-programs.md describes all functions.
//
// Longer than 600 lines: users copy this library as one file.

package main

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	osexec "os/exec" // A copy of this file shares its package with the workload, which may define `exec`.
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync"
	syncatomic "sync/atomic"
	"syscall"
	"time"
	"unicode/utf8"
)

// Op is an event, or an operation: "f", its arguments, and the fields that gyre adds. Numbers from gyre are float64. An
// integer that a float64 would round is an int64 or a uint64 instead.
type Op map[string]any

func (op Op) Str(field string) string { return op[field].(string) }

func (op Op) Int(field string) int {
	if exact, isLarge := op[field].(int64); isLarge {
		return int(exact)
	}
	return int(op[field].(float64))
}

// Part returns a field that is an object, such as the "body" of an event. It returns nil if there is none.
func (op Op) Part(field string) Op {
	part, _ := op[field].(map[string]any)
	return part
}

// ErrFail is for Invoke to wrap or return if the operation did not take effect and never will.
var ErrFail = errors.New("failed")

// ErrUnavailable is an ErrFail that means that the system is down, such as HTTP 503. The recovery check does not accept it.
var ErrUnavailable = fmt.Errorf("%w: unavailable", ErrFail)

// Any is the expected result of Step if every result is allowed.
var Any = anyResult{}

type anyResult struct{}

// Invoker runs one operation inside the simulation. After an error, the outcome is unknown, unless it is definite.
type Invoker func(node string, op Op) (any, error)

// Workload has a model with states of type S. For -w, it needs Generate and one of Invoke and Connect.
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

	// Whether a client lives through an unknown outcome. Set it to test a library that reconnects.
	KeepClients bool

	Check      func(history []Op) *Violation
	Final      []Op // Operations to invoke on each node after the system has recovered.
	CheckFinal func(history []Op, final Op) *Violation

	Checker        string // The name of a built-in checker.
	CheckerOptions map[string]any

	CheckEvents    func(events []Op) *Violation
	EventKinds     []string // The kinds of events that CheckEvents gets; by default all.
	EventServices  []string // The services that CheckEvents is about, as "db" or "app->db:5432"; by default all.
	RequiredLabels []string // A sweep passes only if some seed counts each of these.
}

// Violation is the result of a check that fails.
type Violation struct {
	Message string   `json:"message"`
	Ops     []int    `json:"ops"`
	Where   string   `json:"where"`
	Callers []string `json:"callers"`
}

// Violated takes the operations of the history, or the events, that prove the violation.
func Violated(message string, ops ...Op) *Violation {
	_, file, line, _ := runtime.Caller(1)
	violation := &Violation{strings.ToValidUTF8(message, "?"), []int{}, fmt.Sprintf("%s:%d", filepath.Base(file), line), []string{}}
	_, library, _, _ := runtime.Caller(0)
	for depth := 2; ; depth++ {
		_, caller, number, ok := runtime.Caller(depth)
		if !ok || caller == library {
			break
		}
		violation.Callers = append(violation.Callers, fmt.Sprintf("%s:%d", filepath.Base(caller), number))
	}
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

// Boolean is true in half of all cases.
func (d Draw) Boolean() bool { return d.Integer(0, 1) == 1 }

// Weighted returns one of the options. Each has the weight at its position: Weighted([]int{9, 1}, "read", "delete").
func (d Draw) Weighted(weights []int, options ...any) any {
	sum := 0
	for _, weight := range weights {
		if sum += weight; weight < 0 || len(weights) != len(options) {
			panic("Weighted needs one weight from 0 on for each option")
		}
	}
	at := 0
	for left := d.Integer(1, sum); left > weights[at]; at++ {
		left -= weights[at]
	}
	return options[at]
}

// List has low to high results of element. It always makes all draws, so shrinking shifts no later draw.
func (d Draw) List(low, high int, element func() any) []any {
	length, list := d.Integer(low, high), []any{}
	for at := 0; at < high; at++ {
		isKept := d.Integer(0, 7) > 0
		if value := element(); at < length && (isKept || at < low) {
			list = append(list, value)
		}
	}
	return list
}

// Text is mostly short. It may be empty, or have quotes, control characters, non-ASCII, or up to longest code points.
func (d Draw) Text(longest int) string {
	parts := []string{"a", "b", "Z", "0", "-1", " ", "'", "\"", "\\", "%", "/", "..", "<b>", "&", ";", "\n", "\x00", "null",
		"\u00e9", "\u00df", "\u65e5\u672c", "\U0001f600", "e\u0301", "\u202e", ",", ":", "=", "|", "{", "}", "\t", "\r"}
	text := fmt.Sprint(d.List(0, 4, func() any {
		switch index := d.Integer(0, len(parts)+7); {
		case index < len(parts):
			return parts[index]
		case index < len(parts)+7:
			return string(rune(d.Integer(0, 0x7f)))
		}
		return string(rune(d.Integer(0, 0xd7ff)))
	})...)
	isLong := d.Integer(0, 7) == 7
	if length := d.Integer(0, longest); isLong {
		text, longest = strings.Repeat(text, length), length
	}
	if points := []rune(text); len(points) > longest {
		return string(points[:longest])
	}
	return text
}

// Earlier returns an earlier successful operation with that "f", including its "result", or nil.
func (Draw) Earlier(f string) Op { return ask[Op](Op{"earlier": f}) }

// CountLabel is for Generate and checks: it counts this case. A sweep shows the count of each label, and its
// share of seeds.
func CountLabel(name string) {
	if os.Getenv("GYRE_WORKLOAD_FD") == "" {
		panic("CountLabel works only in Generate and in checks")
	}
	count, _ := labelsForGyre.LoadOrStore(name, new(int64))
	syncatomic.AddInt64(count.(*int64), 1)
}

var labelsForGyre sync.Map // counts since the last response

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
		fromGyre, toGyre = json.NewDecoder(socket), socket
		w.serveModel()
	}
	fromGyre, toGyre = json.NewDecoder(os.Stdin), os.Stdout
	os.Stdout = os.Stderr // Prints must not interleave with messages.
	w.serveDriver()
}

// GoTest is the part of *testing.T that RunSweep and RunReplay use.
type GoTest interface {
	Helper()
	Fatal(...any)
}

// RunSweep runs `gyre sweep OPTIONS`, and fails the test with the shrunk report of the first bad seed.
func RunSweep(t GoTest, options ...string) {
	t.Helper()
	runGyreCommand(t, append([]string{"sweep", "--shrink"}, options...))
}

// RunReplay replays a seed file or a directory of them, and fails the test with the report unless gyre exits with 0.
func RunReplay(t GoTest, path string, options ...string) {
	t.Helper()
	runGyreCommand(t, append([]string{"replay", path}, options...))
}

func runGyreCommand(t GoTest, words []string) {
	t.Helper()
	program := os.Getenv("GYRE")
	if program == "" {
		program = "gyre"
	}
	command := osexec.Command(program, words...)
	for at, _ := os.Getwd(); command.Dir == "" && len(at) > 1; at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(at, "gyre.toml")); err == nil {
			command.Dir = at
		}
	}
	report, err := command.CombinedOutput()
	if command.ProcessState == nil {
		t.Fatal("Cannot run gyre. Put it on PATH, or set GYRE to its path: ", err)
	} else if err != nil {
		t.Fatal("\n", string(report))
	}
}

var (
	fromGyre *json.Decoder
	toGyre   *os.File
	sending  sync.Mutex
)

func receive[T any]() (message T) {
	fromGyre.UseNumber()
	if err := fromGyre.Decode(&message); err == io.EOF {
		os.Exit(0)
	} else if err != nil {
		panic(err)
	}
	convertNumbers(reflect.ValueOf(&message).Elem())
	return message
}

// Replaces each json.Number that an `any` holds by the type that Op describes. The value must be settable.
func convertNumbers(value reflect.Value) {
	switch value.Kind() {
	case reflect.Interface:
		if number, isNumber := value.Interface().(json.Number); isNumber {
			value.Set(reflect.ValueOf(numberOf(number)))
		} else if !value.IsNil() {
			convertNumbers(value.Elem())
		}
	case reflect.Pointer:
		convertNumbers(value.Elem())
	case reflect.Array, reflect.Slice:
		for i := 0; i < value.Len(); i++ {
			convertNumbers(value.Index(i))
		}
	case reflect.Map:
		for _, key := range value.MapKeys() {
			element := reflect.New(value.Type().Elem()).Elem()
			element.Set(value.MapIndex(key))
			convertNumbers(element)
			value.SetMapIndex(key, element)
		}
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); field.IsExported() || (field.Anonymous && field.Type.Kind() == reflect.Struct) {
				convertNumbers(value.Field(i))
			}
		}
	}
}

func numberOf(number json.Number) any {
	const largestExact = 1 << 53
	if signed, err := number.Int64(); err == nil && (signed > largestExact || signed < -largestExact) {
		return signed
	}
	if unsigned, err := strconv.ParseUint(string(number), 10, 64); err == nil && unsigned > largestExact {
		return unsigned
	}
	rounded, _ := number.Float64()
	return rounded
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	walk(reflect.ValueOf(value), checkPart)
	return text
}

func send(message Op) {
	line := append(encode(message), '\n')
	sending.Lock()
	defer sending.Unlock()
	if _, err := toGyre.Write(line); err != nil {
		panic(err)
	}
}

func ask[T any](question Op) T {
	send(question)
	return receive[struct{ Value T }]().Value
}

func marshalsItself(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeOf((*json.Marshaler)(nil)).Elem()) ||
		reflect.PointerTo(t).Implements(reflect.TypeOf((*encoding.TextMarshaler)(nil)).Elem())
}

// Visits the value and each part of it that encoding/json would visit.
func walk(value reflect.Value, visit func(reflect.Value)) {
	if !value.IsValid() || marshalsItself(value.Type()) {
		return
	}
	visit(value)
	switch value.Kind() {
	case reflect.Interface, reflect.Pointer:
		walk(value.Elem(), visit)
	case reflect.Array, reflect.Slice:
		for i := 0; i < value.Len(); i++ {
			walk(value.Index(i), visit)
		}
	case reflect.Map:
		for entry := value.MapRange(); entry.Next(); {
			walk(entry.Key(), visit)
			walk(entry.Value(), visit)
		}
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if value.Type().Field(i).Tag.Get("json") != "-" {
				walk(value.Field(i), visit)
			}
		}
	}
}

// encoding/json silently drops an unexported field, and replaces bytes that are not UTF-8. Two different values would
// then look equal.
func checkPart(part reflect.Value) {
	if part.Kind() == reflect.String && !utf8.ValidString(part.String()) {
		panic(fmt.Sprintf("operations, results and states must be JSON: %q is not UTF-8, so use []byte", part.String()))
	}
	t := part.Type()
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		field := t.Field(i)
		isEmbedded := field.Anonymous && (field.Type.Kind() == reflect.Struct || field.Type.Kind() == reflect.Pointer)
		if !field.IsExported() && !isEmbedded && field.Tag.Get("json") != "-" {
			panic(fmt.Sprintf("operations, results and states must be JSON: export the field %s of %s", field.Name, t))
		}
	}
}

// Replaces each empty array and object of a parsed JSON value by null.
func withoutEmpty(value any) any {
	switch parts := value.(type) {
	case []any:
		for i := range parts {
			parts[i] = withoutEmpty(parts[i])
		}
	case map[string]any:
		for name := range parts {
			parts[name] = withoutEmpty(parts[name])
		}
	default:
		return value
	}
	if reflect.ValueOf(value).Len() == 0 {
		return nil
	}
	return value
}

// Go programs treat a nil slice or map as an empty one, but JSON has null for the first and [] or {} for the second.
func differsOnlyInNil(expected, result any) bool {
	hasEmpty := false
	walk(reflect.ValueOf(expected), func(part reflect.Value) {
		hasEmpty = hasEmpty || ((part.Kind() == reflect.Slice || part.Kind() == reflect.Map) && part.Len() == 0)
	})
	normal := func(value any) (parsed any) {
		decoder := json.NewDecoder(bytes.NewReader(encode(value)))
		decoder.UseNumber()
		if err := decoder.Decode(&parsed); err != nil {
			panic(err)
		}
		return withoutEmpty(parsed)
	}
	return hasEmpty && reflect.DeepEqual(normal(expected), normal(result))
}

func (w Workload[S]) describe() Op {
	methods := []string{}
	for name, has := range map[string]bool{"generate": w.Generate != nil, "invoke": w.Invoke != nil || w.Connect != nil,
		"step": w.Step != nil, "check": w.Check != nil, "check_final": w.CheckFinal != nil,
		"check_events": w.CheckEvents != nil} {
		if has {
			methods = append(methods, name)
		}
	}
	return Op{"version": 1, "methods": methods, "initial": w.Initial, "timed": w.Timed, "final": w.Final,
		"checker": w.Checker, "checker_options": w.CheckerOptions, "nodes": w.Nodes, "keep_clients": w.KeepClients,
		"event_kinds": w.EventKinds, "event_services": w.EventServices, "required_labels": w.RequiredLabels}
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
	Events  []Op
}

func (w Workload[S]) responseTo(request modelRequest[S]) Op {
	switch request.Type {
	case "describe":
		return Op{"workload": w.describe()}
	case "generate":
		return Op{"op": w.Generate(Draw{request.Index})}
	case "step":
		state, expected := w.Step(request.State, request.Op)
		next := Op{"state": state}
		if result, isKnown := request.Op["result"]; isKnown && differsOnlyInNil(expected, result) {
			expected = result
		}
		if _, isAny := expected.(anyResult); !isAny {
			next["result"] = expected
		}
		return Op{"next": next}
	case "check":
		return Op{"violation": w.violationIn(request.History)}
	case "check_events":
		if v := w.CheckEvents(request.Events); v != nil {
			return Op{"violation": Op{"message": v.Message, "events": v.Ops, "where": v.Where, "callers": v.Callers}}
		}
		return Op{"violation": nil}
	}
	panic("gyre is newer than this library. Update the library.")
}

// The workload outside the simulation.
func (w Workload[S]) serveModel() {
	for {
		response, labels, counts := w.responseTo(receive[modelRequest[S]]()), []any{}, map[string]int64{}
		labelsForGyre.Range(func(name, count any) bool {
			labels = append(labels, name)
			counts[name.(string)] = *count.(*int64)
			response["labels"], response["counts"] = labels, counts
			labelsForGyre.Delete(name)
			return true
		})
		send(response)
	}
}

type driverMessage struct {
	Src, Dest string
	Body      struct {
		Type, Node string
		Replaces   string // A client that gets no more requests.
		Keep       bool   // The client lives through an unknown outcome.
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

func gyreErrorText(err error) string { return strings.ToValidUTF8(err.Error(), "?") }

// Whether the operation failed because the system did not respond.
func isUnreachable(err error) bool {
	var errno syscall.Errno
	var timeout interface{ Timeout() bool }
	return errors.Is(err, ErrUnavailable) || errors.As(err, &errno) || (errors.As(err, &timeout) && timeout.Timeout())
}

// Ends after an unknown outcome, if gyre then replaces the client.
func (w Workload[S]) runClient(requests <-chan driverMessage) {
	invoke := w.Invoke
	for message := range requests {
		var err error
		if invoke == nil {
			if invoke, err = w.Connect(message.Body.Node); err != nil {
				invoke = nil
				message.reply(Op{"outcome": "fail", "error": gyreErrorText(err), "unreachable": true})
				continue
			}
		}
		result, err := invoke(message.Body.Node, message.Body.Op)
		if violation, isViolation := result.(*Violation); isViolation && violation != nil {
			panic("only Check and CheckFinal can return a violation: " + violation.Message)
		}
		if err == nil {
			message.reply(Op{"outcome": "ok", "result": result})
			continue
		}
		isDefinite := errors.Is(err, ErrFail)
		for _, definite := range w.Definite {
			isDefinite = isDefinite || errors.Is(err, definite)
		}
		if !isDefinite {
			message.reply(Op{"outcome": "unknown", "error": gyreErrorText(err)})
			if message.Body.Keep {
				continue
			}
			return
		}
		message.reply(Op{"outcome": "fail", "error": gyreErrorText(err), "unreachable": isUnreachable(err)})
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
		if replaced := clients[message.Body.Replaces]; replaced != nil {
			close(replaced)
			delete(clients, message.Body.Replaces)
		}
		if clients[message.Src] == nil {
			backlog := 1
			if message.Body.Keep {
				backlog = 4096 // Requests wait behind an operation that has outlasted gyre's timeout.
			}
			clients[message.Src] = make(chan driverMessage, backlog)
			go w.runClient(clients[message.Src])
		}
		clients[message.Src] <- message
	}
}
