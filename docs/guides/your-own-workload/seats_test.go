// Runs gyre from `go test`. The first test fails until the server is fixed.
package main

import (
	"testing"

	gyre "gyre-sim"
)

func TestSavedFailures(t *testing.T) { gyre.RunReplay(t, "seeds") }

func TestAShortSweep(t *testing.T) {
	gyre.RunSweep(t, "default", "--seeds", "1-1", "--time-limit", "1")
}
