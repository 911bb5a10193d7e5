package cache

import (
	"testing"
	"time"
)

func TestPutAndSleep(t *testing.T) {
	c := New()
	c.Put("a")
	time.Sleep(20 * time.Millisecond)
	if !c.IsStored("a") {
		t.Fatal("a was not stored")
	}
}

func TestPutAndFlush(t *testing.T) {
	c := New()
	c.Put("a")
	c.Flush()
	if !c.IsStored("a") {
		t.Fatal("a was not stored")
	}
}
