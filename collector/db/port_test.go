package db

import (
	"context"
	"io"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
)

func TestTheGroupPortIsNamed(t *testing.T) {
	for _, c := range []struct {
		address string
		err     error
		named   bool
	}{
		{"db1:4567", mysql.ErrPktSync, true},
		{"db1:4567", io.EOF, true},
		{"db1:4567", &hungError{context.DeadlineExceeded}, true},
		{"db1:5567", mysql.ErrPktSync, true},
		{"db1:4567", syscall.ECONNREFUSED, false},
		{"db1:4567", &mysql.MySQLError{Number: 1064}, false},
		{"db1:3306", io.EOF, false},
	} {
		if got := Failure(c.address, c.err, time.Time{}).Reason; strings.Contains(got, "group port") != c.named {
			t.Errorf("%s, %v: %s", c.address, c.err, got)
		}
	}
}
