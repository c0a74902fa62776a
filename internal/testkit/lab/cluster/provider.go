package cluster

import (
	"context"
	"database/sql"
	"errors"
	"regexp"
	"strings"

	"github.com/go-sql-driver/mysql"
)

var providerStatement = regexp.MustCompile(`^SET GLOBAL wsrep_provider_options *= *'([^']*)'$`)

// execute runs a statement. If the provider plugin rejects a change of wsrep_provider_options, it sets the plugin's
// per-option variables instead.
func execute(ctx context.Context, conn *sql.Conn, statement string) error {
	_, err := conn.ExecContext(ctx, statement)
	refused, ok := errors.AsType[*mysql.MySQLError](err)
	options := providerStatement.FindStringSubmatch(statement)
	if !ok || refused.Number != 1210 || !strings.Contains(refused.Message, "plugin") || options == nil {
		return err
	}
	for option := range strings.SplitSeq(options[1], ";") {
		name, value, _ := strings.Cut(option, "=")
		variable := "wsrep_provider_" + strings.ReplaceAll(strings.TrimSpace(name), ".", "_")
		if _, err := conn.ExecContext(ctx, "SET GLOBAL "+variable+" = "+pluginValue(strings.TrimSpace(value))); err != nil {
			return err
		}
	}
	return nil
}

var (
	seconds = regexp.MustCompile(`^PT([0-9.]+)S$`)
	bare    = regexp.MustCompile(`^([0-9.]+|true|false|yes|no)$`)
)

// pluginValue converts a value to the plugin's format: PT3S becomes 3.
func pluginValue(value string) string {
	value = seconds.ReplaceAllString(value, "$1")
	switch {
	case value == "yes":
		return "ON"
	case value == "no":
		return "OFF"
	case bare.MatchString(value):
		return value
	}
	return "'" + value + "'"
}
