// The test cancels a context after a sleep of 10 ms and trusts that the handlers have answered by then.
// Report: openfga/openfga#3197. With "fixed" it cancels only when the answer is there.
package main

import (
	"context"
	"fmt"
	"os"
	"time"
)

func anyAllows(ctx context.Context, handlers ...func() bool) (bool, error) {
	answers := make(chan bool, len(handlers))
	for _, handler := range handlers {
		go func(handler func() bool) { answers <- handler() }(handler)
	}
	for range handlers {
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case allowed := <-answers:
			if allowed {
				return true, nil
			}
		}
	}
	return false, nil
}

func main() {
	fixed := len(os.Args) > 1 && os.Args[1] == "fixed"
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if !fixed {
		go func() {
			time.Sleep(10 * time.Millisecond)
			cancel()
		}()
	}
	allow := func() bool { return true }
	if allowed, err := anyAllows(ctx, allow, allow); !allowed {
		fmt.Fprintln(os.Stderr, "not allowed:", err)
		os.Exit(1)
	}
}
