package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// balancerConfig is one [[clusters.NAME.balancers]].
type balancerConfig struct {
	Name            string   `toml:"name"`
	Kind            string   `toml:"kind"`
	Address         string   `toml:"address"`
	Host            string   `toml:"host"`
	User            string   `toml:"user"`
	Password        *string  `toml:"password"`
	PasswordCommand any      `toml:"password_command"` // a string or a list of strings
	SSLMode         string   `toml:"ssl_mode"`
	SSLCA           string   `toml:"ssl_ca"`
	Writes          []string `toml:"writes"`
	Reads           []string `toml:"reads"`
}

var balancerKinds = []string{string(model.BalancerHAProxy), string(model.BalancerProxySQL), string(model.BalancerMaxScale)}

func (b *balancerConfig) kind() model.BalancerKind {
	return model.BalancerKind(strings.ToLower(b.Kind))
}

// whereBalancer returns the location of a cluster's i-th balancer.
func (d *document) whereBalancer(cluster string, i int) string {
	key := []string{"clusters", cluster, "balancers"}
	if lines := d.keys.headers[strings.Join(key, keySep)]; i < len(lines) {
		return at(d.path, lines[i]) + ": " + strings.Join(key, ".")
	}
	return fmt.Sprintf("%s, number %d", d.where(key...), i+1) // an inline list
}

func (d *document) checkBalancers(cluster string, c *clusterConfig) error {
	var names, places []string
	for i := range c.Balancers {
		b, where := &c.Balancers[i], d.whereBalancer(cluster, i)
		if err := cmp.Or(b.check(where), b.checkHost(where, c), checkPassword(where, b.Password, b.PasswordCommand)); err != nil {
			return err
		}
		address, _ := b.endpoint()
		if slices.Contains(places, b.Host+" "+address) {
			return &Error{Where: where, What: "has the address of an earlier one", Hint: "list each balancer once, by its own address"}
		}
		if b.Name != "" && slices.Contains(names, b.Name) {
			return &Error{Where: where, What: "has the name of an earlier one"}
		}
		names, places = append(names, b.Name), append(places, b.Host+" "+address)
	}
	return nil
}

func (b *balancerConfig) check(where string) error {
	if !slices.Contains(balancerKinds, string(b.kind())) {
		return &Error{Where: where, What: fmt.Sprintf("kind = %q is no balancer", b.Kind), Hint: humanize.Hint(b.Kind, balancerKinds)}
	}
	address, err := b.endpoint()
	if err != nil {
		return &Error{Where: where, What: "address " + err.Error()}
	}
	switch {
	case b.Name != model.Printable(b.Name, 40):
		return &Error{Where: where, What: "name must be at most 40 printable characters"}
	case slices.ContainsFunc(b.Writes, func(pool string) bool { return slices.Contains(b.Reads, pool) }):
		return &Error{Where: where, What: "names a pool in both writes and reads", Hint: "one that takes writes belongs in writes only"}
	}
	return b.checkLogin(where, address)
}

func (b *balancerConfig) checkLogin(where, address string) error {
	isSocket, hasPassword := b.kind() == model.BalancerHAProxy && !isURL(address), b.Password != nil || b.PasswordCommand != nil
	switch {
	case isSocket && (b.User != "" || b.SSLMode != "" || b.SSLCA != ""):
		return &Error{Where: where, What: "HAProxy's socket has neither accounts nor TLS", Hint: "for its stats page, give a URL as the address"}
	case b.User == "" && (hasPassword || b.kind() != model.BalancerHAProxy):
		return &Error{Where: where, What: "names no user", Hint: "add the account of the balancer's administration"}
	case b.SSLMode != "" && !slices.Contains(sslModes, strings.ToUpper(b.SSLMode)):
		return &Error{Where: where, What: fmt.Sprintf("ssl_mode = %q", b.SSLMode), Hint: humanize.Hint(strings.ToUpper(b.SSLMode), sslModes)}
	case strings.HasPrefix(address, "http://") && (b.SSLMode != "" || b.SSLCA != ""):
		return &Error{Where: where, What: "has TLS settings, but an address that is not encrypted", Hint: "begin it with https://"}
	}
	return nil
}

func (b *balancerConfig) checkHost(where string, c *clusterConfig) error {
	way := transport.Transport{Prefix: c.HostCommand}
	switch {
	case b.Host == "":
		return nil
	case b.kind() != model.BalancerHAProxy || isURL(b.Address):
		return &Error{Where: where, What: "host is only for HAProxy's socket", Hint: "put the host into address"}
	case transport.CheckName(b.Host) != "":
		return &Error{Where: where, What: "host: " + transport.CheckName(b.Host)}
	case !way.PerHost():
		return &Error{Where: where, What: "host needs a host_command with {host}", Hint: "add one to the cluster, or remove host"}
	case strings.ContainsAny(b.Address, ",!'\"\\({ "): // socat would take these for its own syntax
		return &Error{Where: where, What: "address may have no blank, comma, quote or bracket if host is set"}
	}
	return nil
}

func isURL(address string) bool { return strings.Contains(address, "://") }

// endpoint returns the address as balancer.Settings has it. Its errors never quote it: it may hold a password.
func (b *balancerConfig) endpoint() (string, error) {
	const proxySQLPort, maxScalePort = 6032, 8989
	address := strings.TrimSpace(b.Address)
	switch {
	case address == "":
		return "", errors.New("is missing")
	case strings.Contains(address, "@") && !strings.HasPrefix(address, "/"):
		return "", errors.New("must not hold an account: use user and password")
	case b.kind() == model.BalancerMaxScale && !isURL(address):
		parsed, err := parseAddress(address)
		if err != nil || strings.HasPrefix(address, "/") {
			return "", errors.New("must be the URL of the REST API, such as https://lb1:8989")
		}
		// The password crosses the network in clear only if a person has written http://.
		if !galera.IsLoopback(parsed.join(maxScalePort)) {
			return "https://" + parsed.join(maxScalePort), nil
		}
		return "http://" + parsed.join(maxScalePort), nil
	case b.kind() != model.BalancerProxySQL && isURL(address):
		return webAddress(address, b.kind())
	case strings.HasPrefix(address, "/"):
		return address, nil
	}
	parsed, err := parseAddress(address)
	if err != nil || b.kind() == model.BalancerHAProxy && parsed.port == 0 {
		return "", errors.New("must be the absolute path of a socket, HOST:PORT, or for HAProxy the URL of its stats page")
	}
	return parsed.join(proxySQLPort), nil
}

// webAddress takes a URL as it is copied from a browser or a script.
func webAddress(address string, kind model.BalancerKind) (string, error) {
	address, _, _ = strings.Cut(address, "#")
	address, _, _ = strings.Cut(address, ";")
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", errors.New("must begin with http:// or https:// and a host")
	}
	if kind == model.BalancerMaxScale {
		return strings.TrimSuffix(strings.TrimSuffix(u.String(), "/"), "/v1"), nil
	}
	u.Path = cmp.Or(u.Path, "/")
	return u.String(), nil
}

// balancers fills in Target.Balancers.
func (r *resolver) balancers(ask passwordSource) error {
	for i := range r.cluster.Balancers {
		b, where := &r.cluster.Balancers[i], r.doc.whereBalancer(r.name, i)
		address, _ := b.endpoint() // already validated
		s := &balancer.Settings{
			Name: cmp.Or(b.Name, r.balancerName(i)), Kind: b.kind(), Address: address, User: b.User, Host: b.Host,
			Writes: b.Writes, Reads: b.Reads, Dial: r.balancerDialer(b.Host),
		}
		password, err := b.password(where, ask)
		if err != nil {
			return err
		}
		r.target.addBalancerPassword(s, password)
		if b.Password != nil && r.doc.readable {
			r.target.Warnings = append(r.target.Warnings,
				where+" has a password that can be read by others; "+r.doc.howToHide())
		}
		if err := r.balancerTLS(b, where, s); err != nil {
			return err
		}
		r.target.Balancers = append(r.target.Balancers, s)
	}
	return nil
}

// addBalancerPassword lets the settings follow the newest credentials, as long as those are for the same balancer.
func (t *Target) addBalancerPassword(s *balancer.Settings, password string) {
	i := len(t.balancerPasswords)
	t.balancerPasswords = append(t.balancerPasswords, newSecret(password))
	s.Refused = t.renewCredentials
	s.Password = func() string {
		if login := t.credentials(); i < len(login.Balancers) && login.Balancers[i].Address == s.Address {
			return login.balancerPasswords[i]()
		}
		return password
	}
}

func (b *balancerConfig) password(where string, ask passwordSource) (string, error) {
	if b.PasswordCommand == nil || ask == nil {
		return deref(b.Password), nil
	}
	argv, _ := commandWords(b.PasswordCommand) // already validated
	return ask(where, argv)
}

// balancerName names a balancer after its host, or its kind if it is on this one. A number tells equal names apart.
func (r *resolver) balancerName(i int) string {
	plain := func(b *balancerConfig) string {
		address, _ := b.endpoint()
		name := cmp.Or(b.Host, hostOfEndpoint(address))
		if net.ParseIP(name) == nil {
			name, _, _ = strings.Cut(name, ".")
		}
		return cmp.Or(b.Name, name, string(b.kind()))
	}
	all := r.cluster.Balancers
	for j := range all {
		if j != i && plain(&all[j]) == plain(&all[i]) {
			return plain(&all[i]) + "#" + strconv.Itoa(i+1)
		}
	}
	return plain(&all[i])
}

// hostOfEndpoint returns "" for a path.
func hostOfEndpoint(address string) string {
	if u, err := url.Parse(address); err == nil && isURL(address) {
		return u.Hostname()
	}
	name, _, _ := net.SplitHostPort(address)
	return name
}

func (r *resolver) balancerDialer(on string) func(ctx context.Context, network, address string) (net.Conn, error) {
	t := r.target // its tunnel is opened later
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if on == "" {
			return t.Tunnel.Dial(ctx, network, address)
		}
		way := transport.Transport{Prefix: r.cluster.HostCommand, Proxy: t.Tunnel.ProxyCommand()}
		if t.Site != nil {
			way = t.Site.Unchecked()
		}
		return way.DialOn(ctx, on, network, address)
	}
}

// balancerTLS gives ssl_mode and ssl_ca the meaning that they have for servers.
func (r *resolver) balancerTLS(b *balancerConfig, where string, s *balancer.Settings) error {
	given := layer{
		"ssl-mode": {value: b.SSLMode, where: where},
		"ssl-ca":   {value: r.env.expand(b.SSLCA, filepath.Dir(r.doc.path)), where: where},
	}
	mode := sslMode([]layer{given})
	if mode == SSLPreferred || mode == SSLDisabled {
		return nil
	}
	settings, err := loadTLS(r.env, mode, given)
	if err == nil {
		s.TLS = settings.config(hostOfEndpoint(s.Address))
	}
	return err
}
