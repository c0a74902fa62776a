package gather

import (
	"cmp"
	"context"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/secret"
)

// servers checks the status and variables of each server, and the accounts of the first.
func (v *Survey) servers(ctx context.Context, out *report.Checked) {
	now, hosts := v.common.Now, v.hosts(ctx)
	for i, s := range v.Servers {
		c := &servers.Server{Node: s.Name, Now: now, Status: map[string]string{}, Variables: map[string]string{}, Account: v.Account, MinUptime: v.settled, Host: &hosts[i]}
		c.Manager, c.Shares = s.Manager, v.Shares
		into := func(m map[string]string) func(db.Row) {
			return func(r db.Row) {
				name := strings.ToLower(r.Text(0, 128))
				m[name] = secret.Value(name, r.Text(1, 16<<10))
			}
		}
		err := s.rows(ctx, "SHOW GLOBAL STATUS", into(c.Status))
		if err == nil {
			err = s.rows(ctx, "SHOW GLOBAL VARIABLES", into(c.Variables))
		}
		if err != nil {
			out.Gaps = append(out.Gaps, gap("the counters of "+s.Name, err, "", check.IDs(servers.Checks)...))
			continue
		}
		if i == 0 {
			c.Accounts = v.accounts(ctx, out)
		}
		v.host(ctx, s, c, out)
		out.Findings = append(out.Findings, servers.Run(c, v.Cluster)...)
		out.Figures = append(out.Figures, servers.Figures(c)...)
		if c.HidesCertificate() {
			out.Gaps = append(out.Gaps, report.Gap{What: "when the certificate of " + s.Name + " expires", Why: "the connection to it is not encrypted", Checks: []string{"certificate-ends"}})
		}
		if checks := c.TooEarly(); checks != nil {
			out.Gaps = append(out.Gaps, report.Gap{What: "whether the caches, logs and appliers of " + s.Name + " suffice", Why: "it has run for less than an hour", Checks: checks})
		}
	}
}

// hosts reads all hosts concurrently: each may hang until its timeout.
func (v *Survey) hosts(ctx context.Context) []host.Capacity {
	const none = "no host access: " + access.UseSSH
	out := make([]host.Capacity, len(v.Servers))
	var all safe.Group
	for i, s := range v.Servers {
		if s.Host == nil {
			out[i].Memory.Unknown, out[i].Disk.Unknown, out[i].SST.Unknown = none, none, none
			continue
		}
		all.Go(func() { out[i] = s.Host(ctx) })
	}
	all.Wait()
	return out
}

// host records free disk space, and a gap for the host facts that are unavailable.
func (v *Survey) host(ctx context.Context, s *Server, c *servers.Server, out *report.Checked) {
	var what, checks []string
	why := c.Host.Memory.Unknown
	if why != "" {
		what, checks = append(what, "memory"), append(checks, servers.MemoryShort)
	}
	free, known := c.Host.Disk.Value.Free, c.Host.Disk.Known()
	if !known {
		free, known = s.free(ctx, c.Variables["datadir"])
	}
	if known {
		out.Free = append(out.Free, report.Free{Node: s.Name, Bytes: free})
	} else {
		what, checks, why = append(what, "free disk space"), append(checks, "disk-fills"), cmp.Or(why, c.Host.Disk.Unknown)
	}
	if _, known := c.SSTEncrypted(); v.Cluster && !known {
		what, checks = append(what, "SST encryption"), append(checks, servers.SSTInClear)
		why = cmp.Or(why, c.Host.SST.Unknown, "galeratop does not know the options of its SST method")
	}
	if v.Cluster && !c.Host.SST.Known() { // both are read from the option files
		what, checks = append(what, "binlog filters"), append(checks, servers.FilterInFile)
		why = cmp.Or(why, c.Host.SST.Unknown)
	}
	if what != nil {
		out.Gaps = append(out.Gaps, report.Gap{What: humanize.And(what) + " on " + s.Name, Why: why, Checks: checks})
	}
}

// free returns the free space of the data directory. Only MariaDB reports it, through the DISKS plugin.
func (s *Server) free(ctx context.Context, datadir string) (bytes int64, known bool) {
	longest := 0
	_ = s.rows(ctx, "SELECT Path, Available FROM information_schema.DISKS", func(r db.Row) {
		path := strings.TrimSuffix(r.Raw(0), "/") + "/"
		if n := r.Num(1); n.Known && len(path) > longest && strings.HasPrefix(datadir, path) {
			longest, bytes, known = len(path), n.V<<10, true
		}
	})
	return bytes, known
}

// Queries for the accounts and whether they can log in. MariaDB stores account attributes as JSON.
const (
	// Whoever may change the grant tables, or another account's password, can have all privileges.
	almighty = `SELECT User, Host, 1 AS mighty FROM mysql.user WHERE 'Y' IN (Insert_priv, Update_priv, Create_user_priv)
 OR Super_priv = 'Y' AND Grant_priv = 'Y'
 UNION SELECT User, Host, 1 FROM mysql.db WHERE 'mysql' LIKE Db AND 'Y' IN (Insert_priv, Update_priv)`
	// A role may be granted to another role.
	withRoles = `WITH RECURSIVE a AS (` + almighty + `
 UNION SELECT r.User, r.Host, 1 FROM mysql.roles_mapping r JOIN a ON a.User = r.Role AND a.Host = '') SELECT * FROM a`

	accountsMariaDB = `SELECT u.User, u.Host, mighty AS ALL_RIGHTS,
 COALESCE(JSON_VALUE(g.Priv, '$.plugin'), '') IN ('', 'mysql_native_password', 'mysql_old_password')
 AND COALESCE(JSON_VALUE(g.Priv, '$.authentication_string'), '') = ''
 AND NOT JSON_EXISTS(g.Priv, '$.auth_or') AS NO_PASSWORD,
 COALESCE(JSON_VALUE(g.Priv, '$.account_locked'), 0) <> 1 AND COALESCE(JSON_VALUE(g.Priv, '$.is_role'), 0) <> 1 AND u.User <> 'PUBLIC' AS LOGS_IN
 FROM mysql.user u JOIN mysql.global_priv g USING (Host, User)
 LEFT JOIN (` + withRoles + `) m USING (Host, User)`
	accountsMySQL = `SELECT User, Host, mighty AS ALL_RIGHTS,
 plugin IN ('mysql_native_password', 'caching_sha2_password', 'sha256_password') AND authentication_string = '' AS NO_PASSWORD,
 account_locked = 'N' AS LOGS_IN FROM mysql.user LEFT JOIN (` + almighty + `) m USING (Host, User)`
)

func (v *Survey) accounts(ctx context.Context, out *report.Checked) []servers.Account {
	sql := accountsMySQL
	if v.common.MariaDB {
		sql = accountsMariaDB
	}
	var list []servers.Account
	err := v.Servers[0].rows(ctx, sql, func(r db.Row) {
		if r.Num(4).V == 1 {
			list = append(list, servers.Account{User: r.Text(0, 128), Host: r.Text(1, 255), AllPrivileges: r.Num(2).V == 1, NoPassword: r.Num(3).V == 1})
		}
	})
	if err != nil {
		out.Gaps = append(out.Gaps, gap("accounts", err, "GRANT SELECT ON mysql.*", "no-password", "all-from-anywhere"))
	}
	return list
}
