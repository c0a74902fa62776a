package haproxy

import (
	"bytes"
	"fmt"
	"net"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// result is how HAProxy reports a check.
type result struct{ status, code, text, description string }

var results = [...]result{
	group.CheckPassed:     {"L7OK", "200", "", "Layer7 check passed"},
	group.CheckNotSynced:  {"L7STS", "503", "Service Unavailable", "Layer7 wrong status"},
	group.CheckHangs:      {"L7TOUT", "", "", "Layer7 timeout"},
	group.CheckUnanswered: {"L4TOUT", "", "", "Layer4 timeout"},
}

// stat lists the servers. Readers must find the columns by name, so those that the simulation has no values for are left
// out.
func stat(w *bytes.Buffer, b *group.Balancer) {
	fmt.Fprintln(w, "# pxname,svname,scur,status,weight,act,bck,lastchg,iid,sid,type,check_status,check_code,last_chk,last_agt,"+
		"agent_status,check_desc,addr,mode,")
	for i, p := range b.Pools {
		for j, s := range p.Servers {
			r, backup := results[s.Check], 0
			if s.Order == group.OrderMaint {
				r = result{}
			}
			if s.Backup {
				backup = 1
			}
			fmt.Fprintf(w, "%s,%s,%d,%s,1,%d,%d,%d,%d,%d,2,%s,%s,%s,,,%s,%s,tcp,\n", p.Name, s.Node.Name, s.Clients, status(s),
				1-backup, backup, age(s), i+2, j+1, r.status, r.code, r.text, r.description, s.Node.Address)
		}
	}
}

func age(s *group.Server) int { return int((s.Node.Engine.Now - s.Changed).Seconds()) }

// status hides the drain of a server that is down.
func status(s *group.Server) string {
	up := "UP"
	if s.Order == group.OrderDrain {
		up = "DRAIN"
	}
	switch {
	case s.Order == group.OrderMaint:
		return "MAINT"
	case s.Health == 0:
		return "DOWN"
	case !s.Up():
		return fmt.Sprintf("DOWN %d/%d", s.Health, group.Rise)
	case s.Health < group.FullHealth:
		return fmt.Sprintf("%s %d/%d", up, s.Health-group.Rise+1, group.Fall)
	}
	return up
}

func serversState(w *bytes.Buffer, b *group.Balancer) {
	const running, checked = 2, 6
	adminStates := map[group.Order]int{group.OrderMaint: 1, group.OrderDrain: 8}
	fmt.Fprintln(w, "1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight "+
		"srv_time_since_last_change srv_check_health srv_check_state srv_agent_state srv_fqdn srv_port srv_check_port")
	for i, p := range b.Pools {
		for j, s := range p.Servers {
			host, port, _ := net.SplitHostPort(s.Node.Address)
			operating := 0
			if s.Up() && s.Order != group.OrderMaint {
				operating = running
			}
			fmt.Fprintf(w, "%d %s %d %s %s %d %d 1 1 %d %d %d 0 - %s 9200\n", i+2, p.Name, j+1, s.Node.Name, host,
				operating, adminStates[s.Order], age(s), s.Health, checked, port)
		}
	}
}
