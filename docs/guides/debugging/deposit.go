// Two goroutines add to a balance. The mutex guards each access, but not the update as a whole.
package main

import (
	"fmt"
	"os"
	"sync"
)

var (
	mutex   sync.Mutex
	balance int
)

func deposit(amount int, done *sync.WaitGroup) {
	defer done.Done()
	mutex.Lock()
	seen := balance
	mutex.Unlock()
	mutex.Lock()
	balance = seen + amount
	mutex.Unlock()
}

func main() {
	var done sync.WaitGroup
	done.Add(2)
	go deposit(10, &done)
	go deposit(20, &done)
	done.Wait()
	if balance != 30 {
		fmt.Println("error: the balance is", balance)
		os.Exit(1)
	}
}
