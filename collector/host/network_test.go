package host

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheKernelsTablesGiveAddressesAndListeners(t *testing.T) {
	way := fakeHost(t, `case $1 in
cat) printf '0\nMain:\n  +-- 0.0.0.0/0 3 0 5\n     |-- 10.0.0.0\n        /24 link UNICAST\n     |-- 10.0.0.13\n        /32 host LOCAL\n'
	echo 'fd000000000000000000000000000013 02 40 00 80     eth0';;
grep) echo '  sl  local_address rem_address   st'
	echo '   0: 0D00000A:11D8 00000000:0000 0A 00000000:00000000'
	echo '   1: 000000FD000000000000000013000000:115C 00000000000000000000000000000000:0000 0A 00000000:00000000'
	exit 2;;
esac`)
	got := ReadNetwork(t.Context(), way, "db1")
	if text := fmt.Sprint(got.Value); text != "{[10.0.0.13 fd00::13] false [10.0.0.13:4568 [fd00::13]:4444] false}" {
		t.Fatalf("%s %s", text, got.Unknown)
	}
	for address, taken := range map[string]bool{"0.0.0.0:4568": true, "10.0.0.14:4568": false, "0.0.0.0:4444": false} {
		if got.Value.Taken(netip.MustParseAddrPort(address)) != taken {
			t.Errorf("%s: taken is not %v", address, taken)
		}
	}
}

func TestATransferIsReadWithoutItsPassword(t *testing.T) {
	const host = `case $1 in
my_print_defaults) printf '%%s\n' --wsrep-sst-auth=sst:hunter2 --password=hunter2 '--decompressor=gzip -dc';;
ls) printf '/usr/bin:\nsocat\n%s\n'; exit 2;;
esac`
	got := ReadTransfer(t.Context(), fakeHost(t, fmt.Sprintf(host, "wsrep_sst_common")), "db1", Facts{}).Value
	complete := got.User == "sst" && got.Options["decompressor"] == "gzip -dc" && slices.Contains(got.Programs.Value, "socat")
	if !complete || strings.Contains(fmt.Sprint(got), "hunter2") {
		t.Errorf("%+v", got)
	}
	if got := ReadTransfer(t.Context(), fakeHost(t, fmt.Sprintf(host, "cat")), "db1", Facts{}).Value; got.Programs.Known() {
		t.Error("the programs count as known where the scripts are elsewhere")
	}
}

func TestTheNetworkIsReadThroughAPrefixThatTakesOnlyPlainWords(t *testing.T) {
	way := fakeHost(t, `case $1 in
cat) printf '0\n     |-- 10.0.0.13\n        /32 host LOCAL\n';;
grep) echo '   0: 0D00000A:11D8 00000000:0000 0A 00000000:00000000';;
esac`)
	script := filepath.Join(t.TempDir(), "onhost")
	if err := os.Rename(way.Prefix[0], script); err != nil {
		t.Fatal(err)
	}
	way.Prefix[0] = script
	if got := ReadNetwork(t.Context(), way, "db1"); !got.Known() || len(got.Value.Listening) != 1 {
		t.Errorf("%+v", got)
	}
}
