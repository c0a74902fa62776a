package ask

import (
	"net"
	"strconv"
)

// SparePort is MariaDB's extra_port or MySQL's admin_port. It is learned from an earlier connection and tried only
// after the regular port has run out of connections.
type SparePort struct {
	Number int64
	Use    bool
}

// Address returns the address to dial.
func (p *SparePort) Address(address string) string {
	host, _, err := net.SplitHostPort(address)
	if !p.Use || p.Number <= 0 || err != nil {
		return address
	}
	return net.JoinHostPort(host, strconv.FormatInt(p.Number, 10))
}
