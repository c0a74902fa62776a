package db

import (
	"context"
	"net"
	"slices"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/go-sql-driver/mysql"
)

func TestAFullServerWhoseAdminPortIsClosedIsFull(t *testing.T) {
	var tried []string
	driver := func(address string) (*mysql.Config, error) {
		cfg := mysql.NewConfig()
		cfg.Net, cfg.Addr = "tcp", address
		cfg.DialFunc = func(context.Context, string, string) (net.Conn, error) {
			tried = append(tried, address)
			if address == "db1:3306" {
				return nil, &mysql.MySQLError{Number: 1040, Message: "Too many connections"}
			}
			return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
		}
		return cfg, nil
	}
	_, err := Dial(t.Context(), driver, "db1:3306", model.N(33062))
	if KindOf(err) != model.FailFull || !slices.Equal(slices.Compact(tried), []string{"db1:3306", "db1:33062"}) {
		t.Errorf("%v, after %v", err, tried)
	}
}
