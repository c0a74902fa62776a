package checks

import (
	"cmp"
	"context"
	"maps"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

const readsAccounts = "SELECT ON mysql.user"

func (c *Site) accountLimits() source.Source {
	return bySQL(c, &source.Of[[]model.UserLimit]{
		ID: "account-limits", What: "the limits of accounts", Applies: source.Answers, Grant: readsAccounts, Every: seldom,
		Put: func(j source.Job, known []model.UserLimit) { j.Node.Found.AccountLimits = known },
	}, readAccounts)
}

// account is one of those that have the same user name.
type account struct {
	host       string // a pattern
	used, most int64  // most is 0 if it has no limit
}

func readAccounts(ctx context.Context, session *db.Session, j source.Job) (all []model.UserLimit, err error) {
	const sql, most = "SELECT User, Host, max_user_connections FROM mysql.user", 100_000
	byName, global := map[string][]account{}, max(model.ParseNum(j.Node.Setting("max_user_connections")).V, 0)
	err = session.Rows(ctx, sql, most, func(r db.Row) {
		user := r.Text(0, 128)
		byName[user] = append(byName[user], account{host: r.Text(1, 255), most: cmp.Or(max(r.Num(2).V, 0), global)})
	})
	var shared []string
	for _, user := range slices.Sorted(maps.Keys(byName)) {
		switch own := byName[user]; {
		case len(own) == 1 && own[0].most != global:
			all = append(all, model.UserLimit{User: user, Most: own[0].most})
		case len(own) > 1 && slices.ContainsFunc(own, func(a account) bool { return a.most > 0 }):
			shared = append(shared, user)
		}
	}
	if err != nil || shared == nil {
		return all, err
	}
	if isBusy(j) {
		return nil, cost.ErrRefused
	}
	connections := "SELECT USER, HOST FROM information_schema.PROCESSLIST WHERE USER IN " + list(shared)
	err = session.Rows(ctx, connections, most, func(r db.Row) {
		if a := accountOf(byName[r.Text(0, 128)], clientPort.ReplaceAllString(r.Raw(1), "")); a != nil {
			a.used++
		}
	})
	for _, user := range shared {
		for _, a := range byName[user] {
			all = append(all, model.UserLimit{User: user, Most: a.most, Used: &a.used})
		}
	}
	return all, err
}

var (
	clientPort     = regexp.MustCompile(`:\d+$`)
	addressPattern = regexp.MustCompile(`^\d[\d./%_]*$|:`)
)

// accountOf returns the account with the most specific host that fits a client. It returns nil if the server shows
// the client's name, and its address would decide.
func accountOf(all []account, client string) (best *account) {
	specific := func(a *account) int { return len(strings.ReplaceAll(a.host, "%", "")) }
	named, undecided := client != "localhost" && net.ParseIP(client) == nil, false
	for i := range all {
		a := &all[i]
		switch {
		case strings.EqualFold(a.host, client):
			return a
		case named && addressPattern.MatchString(a.host):
			undecided = true
		case a.admits(client) && (best == nil || specific(a) > specific(best)):
			best = a
		}
	}
	if undecided {
		return nil
	}
	return best
}

func (a *account) admits(client string) bool {
	if _, network, err := net.ParseCIDR(a.host); err == nil {
		return network.Contains(net.ParseIP(client))
	}
	if address, mask, found := strings.Cut(a.host, "/"); found {
		network := net.IPNet{IP: net.ParseIP(address), Mask: net.IPMask(net.ParseIP(mask).To4())}
		return network.Contains(net.ParseIP(client))
	}
	fits, _ := path.Match(wildcards.Replace(strings.ToLower(a.host)), strings.ToLower(client))
	return fits
}

var wildcards = strings.NewReplacer("%", "*", "_", "?")
