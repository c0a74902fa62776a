//go:build linux

package systemd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
)

// Listing is what wsrep_cluster_address has for each member.
type Listing string

// The listings. The workstation has no way into the private network, and does not know its names.
const (
	PublicNames      Listing = "public names"      // db1.shop
	PrivateNames     Listing = "private names"     // db1.repl
	PrivateAddresses Listing = "private addresses" // which have no names
)

const (
	// NamesakeName is the full name of the host of the second cluster.
	NamesakeName = "db.staging"

	privateNetwork  = "10.77.1."
	namesakeAddress = network + "50"
)

// Layout is the shape of a site.
type Layout struct {
	Nodes   int
	Listing Listing
	// Segments has the gmcast.segment of each node, or is nil.
	Segments []int
	// Namesake, such as db2, is the host name and node name of the only node of a second cluster, also called shop.
	Namesake string
}

// StartLayout is like Start, for another shape.
func StartLayout(ctx context.Context, p *Product, layout Layout) (*Lab, error) {
	l := &Lab{product: p, layout: layout}
	return l.start(ctx, l.install, l.installLayout, l.equipWorkstation, l.foundFromCopies)
}

func (l *Lab) placeHosts() {
	for i := 1; i <= l.layout.Nodes; i++ {
		h := &Host{Name: fmt.Sprint("db", i), public: fmt.Sprint(network, 10+i), lab: l}
		h.Address = h.public
		if l.layout.Listing == PrivateNames || l.layout.Listing == PrivateAddresses {
			h.Address = fmt.Sprint(privateNetwork, 10+i)
		}
		l.Hosts = append(l.Hosts, h)
	}
	if l.layout.Namesake != "" {
		l.Namesake = &Host{Name: "other", Address: namesakeAddress, public: namesakeAddress, lab: l}
	}
}

// machines returns the hosts of both clusters.
func (l *Lab) machines() []*Host {
	if l.Namesake == nil {
		return l.Hosts
	}
	return append(slices.Clone(l.Hosts), l.Namesake)
}

// Listed returns the entry of a host in wsrep_cluster_address.
func (l *Lab) Listed(h *Host) string {
	switch l.layout.Listing {
	case PrivateNames:
		return h.Name + ".repl"
	case PrivateAddresses:
		return h.Address
	default:
		return h.Name + ".shop"
	}
}

// publicNames returns the lines of /etc/hosts that the cluster shares with the workstation.
func (l *Lab) publicNames() string {
	var lines strings.Builder
	fmt.Fprintf(&lines, "127.0.0.1 localhost\n%s ws\n%s vip.shop\n", workstation, VirtualIP)
	for _, h := range l.Hosts {
		fmt.Fprintf(&lines, "%s %s.shop %[2]s\n", h.public, h.Name)
	}
	return lines.String()
}

func (l *Lab) privateNames() string {
	if l.layout.Listing != PrivateNames {
		return ""
	}
	var lines strings.Builder
	for _, h := range l.Hosts {
		fmt.Fprintln(&lines, h.Address, l.Listed(h))
	}
	return lines.String()
}

func (l *Lab) installLayout(context.Context) error {
	staging := namesakeAddress + " " + NamesakeName
	err := l.put("ws", "/etc/hosts", l.publicNames()+staging+"\n", 0o644)
	if l.Namesake == nil {
		return err
	}
	return errors.Join(err,
		l.installHost(l.Namesake, l.layout.Namesake, NamesakeName),
		l.put(l.Namesake.Name, "/etc/hosts", "127.0.0.1 localhost\n"+staging+" "+l.layout.Namesake+"\n", 0o644))
}

// foundFromCopies is like found, but gives the joiners a cold copy: one SST after the other would take most of a round.
func (l *Lab) foundFromCopies(ctx context.Context) error {
	first, joiners := l.Hosts[0], l.Hosts[1:]
	err := each(l.machines(), func(h *Host) error {
		if err := h.boot(ctx); err != nil {
			return err
		}
		line := addAdmin + "systemctl -q enable mariadb"
		if i := slices.Index(l.Hosts, h); l.layout.Segments != nil && i >= 0 {
			const edit = `; sed -i -E 's/^(wsrep_provider_options *= *"?)/\1gmcast.segment=%d;/' /etc/mysql/mariadb.conf.d/*`
			line += fmt.Sprintf(edit, l.layout.Segments[i])
		}
		if !slices.Contains(joiners, h) {
			line += `; galera_new_cluster; mariadb -e "` + accounts + `"`
		}
		return h.setUp(ctx, line)
	})
	if err != nil {
		return err
	}
	const pack = `systemctl stop mariadb; tar -C /var/lib/mysql --exclude galera.cache -cf /tmp/copy .`
	if err := first.setUp(ctx, pack+"; galera_new_cluster"); err != nil {
		return err
	}
	var joining sync.Mutex // of many that join at once, one can miss the end of its IST
	return each(joiners, func(h *Host) error {
		unpack := h.Command(ctx, `cd /var/lib/mysql; tar -xf -; sed -i /^safe_to_bootstrap/s/1/0/ grastate.dat`)
		archive, err := os.Open(fmt.Sprintf("/proc/%d/root/tmp/copy", first.pid.Load()))
		if err != nil {
			return err
		}
		defer func() { _ = archive.Close() }()
		unpack.Stdin = archive
		if _, err := output(unpack); err != nil {
			return err
		}
		joining.Lock()
		defer joining.Unlock()
		return h.setUp(ctx, "systemctl start mariadb")
	})
}

// setUp runs a line that starts a server, whose journal tells why if that fails.
func (h *Host) setUp(ctx context.Context, line string) error {
	if _, err := h.Run(ctx, line); err != nil {
		return fmt.Errorf("%w\n%s", err, h.Journal(context.WithoutCancel(ctx)))
	}
	return nil
}

// Firewall keeps the workstation from the private network, and from sshd on some hosts. Clients still reach their
// servers. A silent firewall lets a connection time out; otherwise it fails at once.
func (l *Lab) Firewall(ctx context.Context, silent bool, hidden ...*Host) error {
	const nobody = network + "1"
	route := "ip route add unreachable default table 9"
	if silent {
		route = "ip neighbour add " + nobody + " lladdr 02:00:00:00:00:01 dev switch; " +
			"ip route add default via " + nobody + " table 9"
	}
	lines := append(make([]string, 0, 2+len(hidden)), route, "ip rule add to "+privateNetwork+"0/24 table 9")
	for _, h := range hidden {
		lines = append(lines, "ip rule add to "+h.public+" ipproto tcp dport 22 table 9")
	}
	_, err := l.Run(ctx, strings.Join(lines, "\n"))
	return err
}
