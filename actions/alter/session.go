package alter

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// variable is a session variable with the value that a schema change relies on. A site may give its sessions another
// one, by a global default or by init_connect.
type variable struct{ name, value string }

var (
	// Without sql_log_bin, Galera for MySQL does not replicate a change, and asynchronous replicas miss it. A node that
	// gives up waiting for a lock while the others succeed is expelled.
	onAllNodes = []variable{
		{"wsrep_on", "ON"},
		{"wsrep_OSU_method", "TOI"},
		{"sql_log_bin", "ON"},
		{"lock_wait_timeout", fmt.Sprint(buildLimit.Seconds())},
	}
	// Without wsrep_on, the node would go on applying write-sets, and stall the cluster when they wait for the table.
	onOneNode = []variable{{"wsrep_on", "ON"}, {"wsrep_OSU_method", "RSU"}}
)

// codeWrongSession refuses a change whose session could reach other nodes than the plan says.
const codeWrongSession = "wrong-method"

var errLost = errors.New("the connection was lost")

// ensure gives a session the values, and returns the statements that it took. It sets only what differs, since some
// variables need a privilege even for the value that they have.
func ensure(ctx context.Context, l *actions.Link, all []variable) (ran []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, actions.StatementTimeout)
	defer cancel()
	if l.Session == nil {
		return nil, errLost
	}
	if err := l.Exec(ctx, db.AsClients); err != nil { // the change was judged with the site's settings
		return nil, err
	}
	for _, v := range all {
		holds, err := v.holds(ctx, l)
		if err == nil && !holds {
			sql := "SET SESSION " + v.name + " = " + v.value
			ran = append(ran, sql)
			if err = l.Exec(ctx, sql); err == nil {
				holds, err = v.holds(ctx, l)
			}
		}
		if err != nil {
			return ran, fmt.Errorf("the session needs %s=%s: %w", v.name, v.value, err)
		}
		if !holds {
			return ran, fmt.Errorf("the session needs %s=%s, and the server keeps another value", v.name, v.value)
		}
	}
	return ran, nil
}

func (v variable) holds(ctx context.Context, l *actions.Link) (bool, error) {
	now := ""
	err := l.DropIfBroken(l.Session.Rows(ctx, "SELECT @@session."+v.name, 1, func(r db.Row) { now = r.Text(0, 32) }))
	if v.value == "ON" { // a switch reads as 1
		return model.ParseFlag(now) == model.On, err
	}
	return strings.EqualFold(now, v.value), err
}
