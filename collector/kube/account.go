package kube

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Account is a user of the servers, with the password that their pods are given.
type Account struct {
	User     string
	Password func() string // a function, so that no format verb prints it
	From     string        // where the password is kept
}

// login is an account, and the variables that may hold its password.
type login struct {
	user      string
	variables []string
}

// logins returns the accounts that the pods know, the least mighty first. mariadb-operator's account for metrics is not
// among them: it has too few connections to share, and may not end a query.
func (w *workload) logins() []login {
	root := login{
		cmp.Or(w.container.variable("MARIADB_ROOT_USER").Value, "root"), []string{"MARIADB_ROOT_PASSWORD", "MYSQL_ROOT_PASSWORD"},
	}
	if w.kind == model.ManagerPerconaOperator {
		return []login{{"monitor", []string{"MONITOR_PASSWORD"}}, root, {"operator", []string{"OPERATOR_ADMIN_PASSWORD"}}}
	}
	return []login{root}
}

// Account returns the least mighty account that can watch and act, or the one of a user. It returns nil if the pods
// know no password for it.
func (c *Cluster) Account(ctx context.Context, user string) (*Account, error) {
	for _, l := range c.logins() {
		if user != "" && user != l.user {
			continue
		}
		for _, name := range l.variables {
			password, from, err := c.password(ctx, name)
			if err != nil {
				return nil, err
			}
			if from != "" {
				return &Account{l.user, func() string { return password }, from}, nil
			}
		}
	}
	return nil, nil
}

// password returns what the server's container gets for a variable; from is "" if it gets nothing.
func (c *Cluster) password(ctx context.Context, variable string) (password, from string, err error) {
	if v := c.container.variable(variable); v.Value != "" {
		return v.Value, variable + " of the pods", nil
	}
	for _, ref := range c.secretKeys(variable) {
		if !IsName(ref.Name) {
			continue
		}
		secret, err := get[struct{ Data map[string][]byte }](ctx, c.kubectl, c.kubectl.path(coreGroup, "secrets/"+ref.Name))
		if err != nil {
			return "", "", err
		}
		if value, ok := secret.Data[ref.Key]; ok {
			// The images' scripts drop the line end that a secret made with echo has.
			return strings.TrimRight(string(value), "\n"), "the secret " + ref.Name, nil
		}
	}
	return "", "", nil
}

// secretKeys returns where a variable may come from: its own key, the file that its _FILE twin names, or a whole secret.
func (w *workload) secretKeys(variable string) []secretKey {
	if ref := w.container.variable(variable).ValueFrom.SecretKeyRef; ref.Name != "" {
		return []secretKey{ref}
	}
	if file := w.container.variable(variable + "_FILE").Value; file != "" {
		return w.mounted(file)
	}
	var keys []secretKey
	for _, source := range slices.Backward(w.container.EnvFrom) {
		if key, ok := strings.CutPrefix(variable, source.Prefix); ok {
			keys = append(keys, secretKey{source.SecretRef.Name, key})
		}
	}
	return keys
}

// mounted returns the keys of secrets that may appear as a file in the server's container.
func (w *workload) mounted(file string) (keys []secretKey) {
	for _, mount := range w.container.VolumeMounts {
		below, ok := strings.CutPrefix(file+"/", path.Clean(mount.MountPath)+"/")
		for _, v := range w.set.Spec.Template.Spec.Volumes {
			if !ok || v.Name != mount.Name {
				continue
			}
			name := path.Join(mount.SubPath, below)
			keys = append(keys, v.Secret.key(name))
			for _, source := range v.Projected.Sources {
				keys = append(keys, source.Secret.key(name))
			}
		}
	}
	return keys
}

func (s *secretFiles) key(file string) secretKey {
	ref := secretKey{cmp.Or(s.SecretName, s.Name), file}
	for _, item := range s.Items {
		if item.Path == file {
			ref.Key = item.Key
		}
	}
	return ref
}
