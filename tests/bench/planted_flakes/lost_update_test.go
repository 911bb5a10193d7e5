// Cause: a short pause between the load and the store of the balance. The random amounts are harmless.
package flake

import (
	"math/rand"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func deposit(balance *int64, amount int64) {
	old := atomic.LoadInt64(balance)
	atomic.StoreInt64(balance, old+amount)
}

func TestDepositsAddUp(t *testing.T) {
	rand.Seed(time.Now().UnixNano())
	amounts := map[string]int64{"ada": 1 + rand.Int63n(99), "bob": 1 + rand.Int63n(99), "eve": 1 + rand.Int63n(99)}
	var balance, want int64
	var customers sync.WaitGroup
	for _, amount := range amounts {
		want += amount
		customers.Add(1)
		go func(amount int64) {
			defer customers.Done()
			deposit(&balance, amount)
		}(amount)
	}
	customers.Wait()
	if balance != want {
		t.Fatalf("balance is %d, want %d", balance, want)
	}
}
