// Package cache keeps values, and writes them to a store in the background.
package cache

import "sync"

type Cache struct {
	pending chan string
	written sync.WaitGroup

	lock  sync.Mutex
	store map[string]bool
}

func New() *Cache {
	c := &Cache{pending: make(chan string, 16), store: map[string]bool{}}
	go c.writeAll()
	return c
}

func (c *Cache) writeAll() {
	for key := range c.pending {
		c.lock.Lock()
		c.store[key] = true
		c.lock.Unlock()
		c.written.Done()
	}
}

func (c *Cache) Put(key string) {
	c.written.Add(1)
	c.pending <- key
}

// Flush returns when all that was put is stored.
func (c *Cache) Flush() { c.written.Wait() }

func (c *Cache) IsStored(key string) bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.store[key]
}
