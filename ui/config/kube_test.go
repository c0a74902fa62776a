package config

import "testing"

func TestKubeComesFromAFlagOrTheClustersSection(t *testing.T) {
	w := newTestEnv(t)
	w.config("[clusters.shop]\nkube = \"shop/db\"\ncontext = \"prod\"\n")
	equal(t, "the section", *w.resolve(Flags{}).Kube, Kube{"shop", "db", "prod"})
	equal(t, "another context", *w.resolve(Flags{Args: []string{"shop"}, Context: "test"}).Kube, Kube{"shop", "db", "test"})
	equal(t, "the flag", *w.resolve(Flags{Kube: "crm/db"}).Kube, Kube{"crm", "db", ""})
}

func TestKubeRefusesWhatItCannotUse(t *testing.T) {
	w := newTestEnv(t)
	for _, name := range []string{"db", "shop/", "/db", "shop/db/x", "-n/db", "shop/--all", "shop/a?b", "../db", "shop/a_b"} {
		w.refuses(Flags{Kube: name}, "--kube", "NAMESPACE/NAME")
	}
	w.refuses(Flags{Kube: "shop/db", Args: []string{"db1"}}, "--kube")
	w.refuses(Flags{Kube: "shop/db", Context: "{host}"}, "context")
	w.refuses(Flags{Context: "prod"}, "--context")
	w.config("[clusters.shop]\nkube = \"shop/db\"\nseeds = [\"db1\"]\n")
	w.refuses(Flags{}, "config.toml:3", "seeds")
}

func TestOnlyAnOptionFileThatIsNamedWinsAgainstTheSecret(t *testing.T) {
	w := newTestEnv(t)
	w.file(".my.cnf", "[client]\nuser=other\npassword=other\nssl-mode=DISABLED\n")
	target := w.resolve(Flags{Kube: "shop/db"})
	equal(t, "origins", target.Origin("user")+target.Origin("password")+target.Origin("ssl-mode"), "")
	named := w.file("shop.cnf", "[client]\npassword=named\n")
	for _, f := range []Flags{{Kube: "shop/db", DefaultsFile: named}, {Kube: "shop/db", DefaultsExtraFile: named}} {
		equal(t, "password", password(t, w.resolve(f)), "named")
	}
}
