package config

import (
	"cmp"
	"context"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db/pool"
)

// maxPacket bounds what the driver sends. Setting it saves a query for max_allowed_packet on connect.
const maxPacket = 16 << 20

// Driver returns the driver's configuration for one address: a seed, or an address that a server announced, which is
// mapped by AddressMap first. Timeouts are left to the caller. Certificates are verified for the host that was asked for,
// not for the end of a tunnel that it is mapped to.
func (t *Target) Driver(addr string) (*mysql.Config, error) { return t.driver(addr, nil) }

// account picks a user and its password from some credentials.
type account func(*Target) (user, password string)

// driver logs in as the account that monitors, unless another is given.
func (t *Target) driver(addr string, as account) (*mysql.Config, error) {
	asked, err := parseAddress(addr)
	if err != nil {
		return nil, &Error{What: err.Error()}
	}
	dial := asked.join(t.port)
	if mapped, ok := t.AddressMap[dial]; ok {
		dial = mapped
	}
	c := mysql.NewConfig()
	c.Net, c.Addr = "tcp", dial
	if strings.HasPrefix(dial, "/") {
		c.Net = "unix"
	}
	c.DialFunc = t.dialer(dial)
	c.MaxAllowedPacket = maxPacket
	c.InterpolateParams = true
	login := t.credentials()
	c.User, c.Passwd = login.User, login.password()
	c.AllowCleartextPasswords = login.cleartext
	c.ConnectionAttributes = "program_name:galeratop"
	c.Logger = &mysql.NopLogger{} // the default logger would write over the screen
	if t.Site != nil {
		err = t.Site.Route(c, t.HostOf(asked.join(t.port)))
	}
	if as != nil {
		c.User, c.Passwd = as(login)
	}
	login.encrypt(c, asked)
	t.pools.Attach(c, asked.join(t.port))
	pool.OnRefusal(c, func(ctx context.Context) *mysql.Config {
		t.renewCredentials(ctx)
		if t.credentials() == login {
			return nil
		}
		fresh, _ := t.driver(addr, as)
		return fresh
	})
	return c, err
}

// encrypt configures TLS. PREFERRED leaves sockets unencrypted, as the clients do.
func (t *Target) encrypt(c *mysql.Config, asked address) {
	preferred := t.SSLMode == SSLPreferred
	if preferred && c.Net == "unix" {
		return
	}
	c.TLS, c.AllowFallbackToPlaintext = t.tls.config(cmp.Or(asked.host, "localhost")), preferred
}
