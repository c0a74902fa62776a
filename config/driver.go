package config

import (
	"cmp"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// maxPacket bounds what the driver sends. Setting it saves a query for max_allowed_packet on connect.
const maxPacket = 16 << 20

// Driver returns the driver's configuration for one address: a seed, or an address that a server announced, which is
// mapped by AddressMap first. Timeouts are left to the caller. Certificates are verified for the host that was asked for,
// not for the end of a tunnel that it is mapped to.
func (t *Target) Driver(addr string) (*mysql.Config, error) {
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
	c.User, c.Passwd = t.User, t.password()
	c.MaxAllowedPacket = maxPacket
	c.InterpolateParams = true
	c.AllowCleartextPasswords = t.cleartext
	c.ConnectionAttributes = "program_name:galeratop"
	c.Logger = &mysql.NopLogger{} // the default logger would write over the screen
	if t.Site != nil {
		err = t.Site.Route(c, t.HostOf(asked.join(t.port)))
	}
	t.encrypt(c, asked)
	t.pools.Attach(c, asked.join(t.port))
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
