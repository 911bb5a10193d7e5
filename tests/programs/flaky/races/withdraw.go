// Four goroutines withdraw from an account. With the argument "race", they do not take the lock.
package main

import (
	"os"
	"sync"
	"sync/atomic"
)

var balance = 1
var paid int32
var mu sync.Mutex

func withdraw(locks bool) {
	if locks {
		mu.Lock()
		defer mu.Unlock()
	}
	if balance > 0 {
		atomic.AddInt32(&paid, 1)
		balance -= 1
	}
}

func main() {
	var done sync.WaitGroup
	for i := 0; i < 4; i++ {
		done.Add(1)
		go func() { defer done.Done(); withdraw(len(os.Args) == 1) }()
	}
	done.Wait()
	if paid != 1 {
		panic("the account is overdrawn")
	}
}
