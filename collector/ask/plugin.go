package ask

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// unknownPlugin is the error for an authentication plugin that the driver does not support.
type unknownPlugin struct{ name string }

func (e *unknownPlugin) Error() string {
	return fmt.Sprintf("the account uses the authentication plugin %s, which galeratop does not support: "+
		"use an account with mysql_native_password, ed25519 or caching_sha2_password", e.name)
}

// pluginLogger catches the plugin's name, which the driver writes only to its log.
type pluginLogger struct {
	next   mysql.Logger
	plugin string
}

// Print implements mysql.Logger.
func (l *pluginLogger) Print(v ...any) {
	if i := slices.Index(v, any("unknown auth plugin:")); i >= 0 && i+1 < len(v) {
		l.plugin = fmt.Sprint(v[i+1])
	}
	if l.next != nil {
		l.next.Print(v...)
	}
}

// annotate replaces mysql.ErrUnknownPlugin with an error that names the plugin.
func (l *pluginLogger) annotate(err error) error {
	if !errors.Is(err, mysql.ErrUnknownPlugin) {
		return err
	}
	return &unknownPlugin{cmp.Or(strings.TrimSpace(l.plugin), "requested by the server")}
}
