package program

import (
	"bytes"
	"io"
	"os"
	"strings"
	"sync"
)

// Typist answers each prompt with the next of its lines, and keeps what is printed.
type Typist struct {
	mutex   sync.Mutex
	text    bytes.Buffer
	Answers []string
	Input   io.Writer
	// InterruptAt lists the texts at which Ctrl-C is pressed, in order.
	InterruptAt []string
	Interrupt   func()
	// Meanwhile, if set, is called first at each of those texts, and returns the signal that is sent instead. nil is none.
	Meanwhile func() os.Signal
}

func (s *Typist) Write(p []byte) (int, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if len(s.InterruptAt) > 0 && strings.Contains(string(p), s.InterruptAt[0]) {
		s.InterruptAt = s.InterruptAt[1:]
		s.Interrupt()
	} else if strings.HasSuffix(string(p), ": ") && len(s.Answers) > 0 {
		next := s.Answers[0]
		s.Answers = s.Answers[1:]
		go func() { _, _ = io.WriteString(s.Input, next+"\n") }()
	}
	return s.text.Write(p)
}

func (s *Typist) String() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.text.String()
}
