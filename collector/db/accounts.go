package db

import (
	"cmp"
	"context"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Account is a row of mysql.user, with the global privileges that a backup needs.
type Account struct {
	User                           string
	Reload, Process, BinlogMonitor bool
	HasRole                        bool // a default role may add to them
	// HashStart is the first 16 bits of its mysql_native_password hash, as in "*6BB4"; "" with another plugin.
	HashStart string
	// Locked says whether a login of this user over the socket is locked. Reading that needs mysql.global_priv.
	Locked model.Flag
}

// Accounts lists the accounts of a MariaDB server. It needs SELECT on mysql.user, and reads too little of a hash
// to find a password from it.
func (s *Session) Accounts(ctx context.Context) (all []Account, err error) {
	const sql = "SELECT User, Reload_priv, Process_priv, Repl_client_priv, Super_priv, default_role, " +
		"LEFT(authentication_string, 5) FROM mysql.user"
	err = s.Each(ctx, sql, 7, func(r Row) {
		has := func(column int) bool { return r.Raw(column) == "Y" }
		all = append(all, Account{
			User: r.Text(0, 128), Reload: has(1), Process: has(2), BinlogMonitor: has(3) || has(4), HasRole: r.Raw(5) != "",
		})
		if strings.HasPrefix(r.Raw(6), "*") {
			all[len(all)-1].HashStart = r.Text(6, 8)
		}
	})
	if err != nil {
		return nil, err
	}
	if err := s.markLocked(ctx, all); Broken(err) {
		return nil, err
	}
	return all, nil
}

func (s *Session) markLocked(ctx context.Context, all []Account) error {
	const sql = "SELECT User, JSON_EXTRACT(Priv, '$.account_locked') FROM mysql.global_priv " +
		"WHERE 'localhost' LIKE Host ORDER BY LENGTH(Host)" // the most specific one comes last
	locked := map[string]model.Flag{}
	if err := s.Each(ctx, sql, 2, func(r Row) { locked[r.Text(0, 128)] = model.ParseFlag(r.Raw(1)) }); err != nil {
		return err
	}
	for i := range all {
		all[i].Locked = cmp.Or(locked[all[i].User], model.Off)
	}
	return nil
}

// DataDisk returns the file system of the data directory, or nil if the server does not tell.
func (s *Session) DataDisk(ctx context.Context) *model.Disk {
	sample := model.Sample{Server: s.Server}
	if err := s.Ask(ctx, fileSystems, &sample, 0); err != nil || sample.Slow.Disks == nil {
		return nil
	}
	keepUsedDisks(&sample)
	for _, d := range sample.Slow.Disks.Rows {
		if strings.HasPrefix(d.Holds, fileKinds[0]) {
			return &d
		}
	}
	return nil
}
