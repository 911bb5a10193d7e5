// Cause: a short pause in the branch that counts without the lock. A third of the runs take that branch.
package flake

import (
	"crypto/rand"
	"sync"
	"testing"
)

func TestCountsAllRequests(t *testing.T) {
	traceID := make([]byte, 8)
	if _, err := rand.Read(traceID); err != nil {
		t.Fatal(err)
	}
	sampled := traceID[0]%3 == 0
	var mutex sync.Mutex
	var handlers sync.WaitGroup
	requests, spans := 0, make([]int, 3)
	for i := range spans {
		handlers.Add(1)
		go func(i int) {
			defer handlers.Done()
			if sampled {
				spans[i] = requests + 1
				requests = spans[i]
				return
			}
			mutex.Lock()
			requests++
			mutex.Unlock()
		}(i)
	}
	handlers.Wait()
	if requests != len(spans) {
		t.Fatalf("counted %d requests, want %d", requests, len(spans))
	}
}
