package config

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/galeratop/galeratop/collector/kube"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Kube names a cluster in Kubernetes.
type Kube struct {
	Namespace string
	Name      string // of a MariaDB, a PerconaXtraDBCluster or a StatefulSet
	Context   string // "" for the current one
}

// String returns NAMESPACE/NAME.
func (k *Kube) String() string { return k.Namespace + "/" + k.Name }

func parseKube(where, text string) (*Kube, error) {
	namespace, name, _ := strings.Cut(text, "/")
	if !kube.IsName(namespace) || !kube.IsName(name) {
		return nil, &Error{
			Where: where, What: "is not NAMESPACE/NAME",
			Hint: "give the name of a MariaDB, a PerconaXtraDBCluster or a StatefulSet, as in shop/galera",
		}
	}
	return &Kube{Namespace: namespace, Name: name}, nil
}

// checkKube validates kube and context.
func (d *document) checkKube(name string, c *clusterConfig) error {
	where := func(key string) string { return d.where("clusters", name, key) }
	if c.Kube == nil && c.Context != nil {
		return &Error{Where: where("context"), What: "means nothing without kube"}
	}
	if c.Kube == nil {
		return nil
	}
	if key := c.addressKey(); key != "" {
		return &Error{Where: where(key), What: "cannot be combined with kube", Hint: "the pods are found through Kubernetes"}
	}
	_, err := parseKube(where("kube"), *c.Kube)
	return err
}

// addressKey returns a key that says where the servers are, or "".
func (c *clusterConfig) addressKey() string {
	switch {
	case c.Seeds != nil:
		return "seeds"
	case c.Nodes != nil:
		return "nodes"
	case c.Socket != nil:
		return "socket"
	case c.Port != nil:
		return "port"
	case c.AddressMap != nil:
		return "address_map"
	case c.HostNames != nil:
		return "host_names"
	}
	return ""
}

// readKube sets the target's cluster in Kubernetes, if there is one.
func (r *resolver) readKube(hosts []string) error {
	text, where := r.flags.Kube, "--kube"
	if text == "" {
		text, where = deref(r.cluster.Kube), r.doc.where("clusters", r.name, "kube")
	}
	switch {
	case text == "" && r.flags.Context != "":
		return &Error{Where: "--context", What: "means nothing without --kube"}
	case text == "":
		return nil
	case len(hosts) > 0 || r.flags.Socket != "" || r.flags.Port != 0 || r.cluster.addressKey() != "":
		return &Error{Where: where, What: "cannot be combined with a host, a port or a socket", Hint: "Kubernetes tells them"}
	}
	k, err := parseKube(where, text)
	if err != nil {
		return err
	}
	k.Context = cmp.Or(r.flags.Context, deref(r.cluster.Context))
	if strings.ContainsAny(k.Context, "{}") || k.Context != model.Printable(k.Context, 1000) {
		return &Error{Where: where, What: "its context has characters that cannot be passed to kubectl"}
	}
	r.target.Kube = k
	return nil
}

// keepNamedLayers drops what was not asked for by name. ~/.my.cnf and MYSQL_PWD are meant for some other server, and would
// win against the cluster's secret.
func (r *resolver) keepNamedLayers(login, files, env *layer) error {
	maps.DeleteFunc(*env, func(name string, _ setting) bool { return name != "no-color" })
	bySuffix := r.flags.GroupSuffix != "" || r.cluster.GroupSuffix != nil
	if !bySuffix && r.flags.LoginPath == "" && r.cluster.LoginPath == nil {
		*login = layer{}
	}
	if bySuffix || r.flags.DefaultsFile != "" || r.cluster.DefaultsFile != nil {
		return nil
	}
	*files = layer{}
	if r.flags.DefaultsExtraFile == "" || r.flags.NoDefaults {
		return nil
	}
	extra := &fileReader{}
	err := extra.readRequired("--defaults-extra-file", r.env.expand(r.flags.DefaultsExtraFile, ""))
	if err == nil {
		*files, err = extra.layer(Groups)
	}
	return err
}

// OpenKube finds the pods of Kube and completes the target: seeds, dialer, host command and, unless a password was given,
// the account. stop ends the forwards.
func (t *Target) OpenKube(ctx context.Context) (stop func(), err error) {
	c, err := kube.Open(ctx, t.Kube.Context, t.Kube.Namespace, t.Kube.Name)
	if err != nil {
		return nil, err
	}
	var (
		asking     safe.Group
		forwardErr error
	)
	asking.Go(func() { forwardErr = c.Connect(ctx) })
	if t.HostCommand == nil {
		t.HostCommand = c.HostCommand()
		asking.Go(func() { c.CheckRights(ctx) })
	}
	err = t.takeAccount(ctx, c)
	asking.Wait()
	if err = cmp.Or(forwardErr, err); err != nil {
		c.Close()
		return nil, err
	}
	t.Cluster = cmp.Or(t.Cluster, t.Kube.String()) // all clusters of mariadb-operator have the same wsrep_cluster_name
	t.Seeds, t.Dial, t.Pods, t.PodManager = nil, c.Dial, c.Pods, c.Manager
	t.OperatorBackups = c.Backups()
	for _, m := range c.Pods().Members {
		t.Seeds = append(t.Seeds, m.Address)
	}
	return c.Close, nil
}

func (t *Target) takeAccount(ctx context.Context, c *kube.Cluster) error {
	user := ""
	if t.Origin("user") != "" {
		user = t.User
	}
	t.User = cmp.Or(user, "root")
	if t.Origin("password") != "" {
		return nil
	}
	account, err := c.Account(ctx, user)
	if err != nil {
		return fmt.Errorf("%w; or give an account with -u and -p", err)
	}
	if account == nil {
		t.Warnings = append(t.Warnings, "the pods of "+t.Kube.String()+" know no password for "+t.User+", so none is sent: -p asks for one")
		return nil
	}
	t.User, t.password, t.origins["password"] = account.User, account.Password, account.From
	t.pods = c
	return nil
}
