// Shutdown closes a queue between a request's check that the client is open and its send, which then panics.
// Report: mailgun/gubernator#222. With "fixed" the lock is held from the check to the send.
package main

import (
	"fmt"
	"log"
	"os"
	"sync"
)

func main() {
	log.SetFlags(0)
	fixed := len(os.Args) > 1 && os.Args[1] == "fixed"
	var lock sync.RWMutex
	var fail sync.Once
	var requests sync.WaitGroup
	queue, closing := make(chan string, 1000), false
	request := func(key int) {
		defer func() {
			if cause := recover(); cause != nil {
				fail.Do(func() { log.Fatalln("panic:", cause) })
			}
			requests.Done()
		}()
		lock.RLock()
		open := !closing
		if fixed {
			defer lock.RUnlock()
		} else {
			lock.RUnlock()
		}
		if open {
			queue <- fmt.Sprintf("key %d", key)
		}
	}
	for key := 0; key < 10; key++ {
		requests.Add(1)
		go request(key)
	}
	<-queue // Shut down while requests are under way.
	lock.Lock()
	closing = true
	close(queue)
	lock.Unlock()
	requests.Wait()
}
