// A scanner closes one channel at the last event and another at the end of input; if both are closed before the
// select is reached, it picks either. Report: kubevirt/kubevirt#17420. With "fixed" the end of input looks again.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
)

func concludes(events string, fixed bool) bool {
	concluded, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for lines := bufio.NewScanner(strings.NewReader(events)); lines.Scan(); {
			if lines.Text() == "concluded" {
				close(concluded)
			}
		}
	}()
	select {
	case <-concluded:
		return true
	case <-ended:
		if fixed {
			select {
			case <-concluded:
				return true
			default:
			}
		}
		return false
	}
}

func main() {
	if !concludes("created\nrunning\nconcluded\n", len(os.Args) > 1 && os.Args[1] == "fixed") {
		fmt.Fprintln(os.Stderr, "the input ended before the job concluded")
		os.Exit(1)
	}
}
