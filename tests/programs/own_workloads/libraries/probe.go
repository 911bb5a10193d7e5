// Uses every part of gyre.go. See README.md.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"syscall"
	"time"
)

type state struct {
	N int `json:"n"`
}

func generate(draw Draw) Op {
	return Op{"f": draw.Choice("a", "b"), "n": draw.Integer(3, 7), "id": draw.Index, "prior": draw.Earlier("a")}
}

func step(s state, op Op) (state, any) {
	switch op["f"] {
	case "add":
		return state{s.N + op.Int("n")}, op["value"]
	case "pick":
		return s, Choose(10, 20)
	case "lease":
		return s, Elapsed(op["since"], op["time"], 1)
	}
	return s, Any
}

func check(history []Op) *Violation {
	if history[0]["f"] == "bad" {
		return Violated("bad", history[0])
	}
	return nil
}

func checkFinal(history []Op, op Op) *Violation {
	if op.Int("result") != len(history) {
		return Violated("wrong total")
	}
	return nil
}

func connect(node string) (Invoker, error) {
	if node == "down" {
		return nil, errors.New("no greeting")
	}
	count := 0
	return func(node string, op Op) (any, error) {
		switch op["f"] {
		case "fail":
			return nil, fmt.Errorf("sold out: %w", ErrFail)
		case "unavailable":
			return nil, fmt.Errorf("503: %w", ErrUnavailable)
		case "refused":
			return nil, syscall.ECONNREFUSED
		case "lost":
			return nil, errors.New("lost")
		case "garbled":
			return nil, errors.New("garbled \xff")
		case "violation":
			return Violated("negative"), nil
		case "bytes":
			return "\xff", nil
		case "hang":
			time.Sleep(1000 * time.Second)
		case "count":
			count++
			return count, nil
		}
		return op["values"].([]any)[0], nil
	}, nil
}

// A workload may use the name of a package that the library imports.
type exec struct{ *log.Logger }

func (exec) Helper() {}

func main() {
	tries := 0
	setup := func(string) error {
		if tries++; tries == 1 {
			return errors.New("not yet")
		}
		return nil
	}
	if len(os.Args) == 1 {
		Workload[state]{Generate: generate, Connect: connect, Setup: setup, Definite: []error{syscall.ECONNREFUSED},
			Nodes: []string{"up"}, Step: step, Timed: true,
			KeepClients: true, Check: check, Final: []Op{{"f": "total"}}, CheckFinal: checkFinal,
			Checker: "set", CheckerOptions: map[string]any{"strict": true}}.Main()
	} else if os.Args[1] == "sweep" {
		RunSweep(exec{log.Default()}, os.Args[2:]...)
	} else {
		RunReplay(exec{log.Default()}, os.Args[2], os.Args[3:]...)
	}
}
