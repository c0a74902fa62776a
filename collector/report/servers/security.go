package servers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Account is an account that clients can log in with.
type Account struct {
	User, Host    string
	NoPassword    bool // can log in without one
	AllPrivileges bool // or the means to get them
}

// securityChecks cover accounts and encryption.
var securityChecks = []scan{
	{
		Kind: check.Kind{
			ID: "certificate-ends", Name: "Certificates that expire soon", Level: model.LevelWarning,
			Why: "From then on, clients that verify certificates cannot connect. If the group uses the same certificate, a restarted node cannot rejoin.",
		},
		Find: certificateEnds,
	},
	{
		Kind: check.Kind{
			ID: "no-password", Name: "Accounts without a password", Level: model.LevelWarning,
			Why: "Anyone who can reach the port can log in, on every node: accounts are replicated.",
		},
		Find: accounts(func(a *Account) bool { return a.NoPassword }, "needs no password", "Give it a password, or lock it."),
	},
	{
		Kind: check.Kind{
			ID: "all-from-anywhere", Name: "All-powerful accounts that can log in from anywhere", Level: model.LevelNotice,
			Why: "Anyone who learns the password can do anything to the cluster, from any machine.",
		},
		Find: accounts(func(a *Account) bool { return a.AllPrivileges && matchesAnyHost(a.Host) },
			"has all privileges, or can take them, from any host",
			"Restrict it to the hosts that administrators use."),
	},
	{
		Kind: check.Kind{
			ID: "no-tls", Name: "Servers that offer no encryption to clients", Level: model.LevelNotice,
			Why: "Statements and rows can be read on the network, and with some authentication plugins passwords too.",
		},
		Find: noTLS,
	},
	{
		Kind: check.Kind{
			ID: "group-in-clear", Name: "Group traffic without encryption", Level: model.LevelNotice, ClusterOnly: true,
			Why: "Everything that is written can be read on the network between the nodes. Anyone who can reach port 4567 can join the group.",
		},
		Find: groupInClear,
	},
}

// HidesCertificate reports whether the server has a certificate but did not report its expiry, which it only does on
// TLS connections.
func (s *Server) HidesCertificate() bool {
	return s.Variables["ssl_cert"] != "" && s.Variables["have_ssl"] == "YES" && s.Status["ssl_server_not_after"] == ""
}

func certificateEnds(s *Server) []fault {
	const soon, now = 30 * 24 * time.Hour, 3 * 24 * time.Hour
	text := s.Status["ssl_server_not_after"]
	end, err := time.Parse("Jan _2 15:04:05 2006 MST", text)
	if err != nil || end.Sub(s.Now) > soon {
		return nil
	}
	f := fault{
		Object: s.Node, Title: fmt.Sprintf("The certificate of %s expires in %s", s.Node, humanize.Roughly(end.Sub(s.Now))),
		Evidence: []model.Evidence{check.Fact(s.Node, "Ssl_server_not_after", text)},
		Do:       []string{"Replace it on every node, then run FLUSH SSL there (MySQL: ALTER INSTANCE RELOAD TLS)."},
	}
	if end.Sub(s.Now) < now {
		f.Level = model.LevelCritical
	}
	if end.Before(s.Now) {
		f.Title = fmt.Sprintf("The certificate of %s expired %s ago", s.Node, humanize.Roughly(s.Now.Sub(end)))
	}
	return []fault{f}
}

// matchesAnyHost reports whether a host pattern has only wildcards and separators, such as % or %.%.%.%.
func matchesAnyHost(host string) bool {
	return host == "" || strings.Contains(host, "%") && strings.Trim(host, "%_.:") == ""
}

// accounts returns a check that reports every account matching is.
func accounts(is func(*Account) bool, what, do string) func(*Server) []fault {
	return func(s *Server) []fault {
		var out []fault
		for i := range s.Accounts {
			a := &s.Accounts[i]
			if !is(a) {
				continue
			}
			account := a.User + "@" + a.Host
			name := account
			if s.Account != nil {
				name = s.Account(a.User, a.Host)
			}
			advice := cmp.Or(s.operatorsAccount(a), do)
			out = append(out, fault{Object: name, Title: name + " " + what, Do: []string{advice}, Accounts: []string{account}})
		}
		return out
	}
}

func noTLS(s *Server) []fault {
	if have := s.Variables["have_ssl"]; have == "" || strings.EqualFold(have, "YES") {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: s.Node + " offers no encryption to clients", Evidence: []model.Evidence{check.Fact(s.Node, "have_ssl", s.Variables["have_ssl"])},
		Do: []string{"Set ssl_cert, ssl_key and ssl_ca in the option files of all nodes."},
	}}
}

func groupInClear(s *Server) []fault {
	options := model.ProviderOptions(s.Variables["wsrep_provider_options"])
	value := options["socket.ssl"] // Galera lists it only once it is configured
	if options["socket.checksum"] == "" || !slices.Contains([]string{"", "no", "0", "false", "off"}, strings.ToLower(value)) {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: "The group traffic of " + s.Node + " is not encrypted", Evidence: []model.Evidence{check.Fact(s.Node, "socket.ssl", cmp.Or(value, "not set"))},
		Do: []string{"Set socket.ssl_key, socket.ssl_cert and socket.ssl_ca, one node at a time: with socket.dynamic=true, Galera 4 accepts both kinds meanwhile."},
	}}
}
