package resources

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

const mountsFile = "/proc/self/mountinfo"

// device is the number of a block device. File systems without one have the major number 0.
type device struct{ major, minor uint32 }

func (d device) String() string { return fmt.Sprintf("%d:%d", d.major, d.minor) }

// mount is a line of mountinfo.
type mount struct {
	device      device
	root, point string
	kind        string
	options     []string
}

var unescapeMount = sync.OnceValue(func() *strings.Replacer { return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\134`, `\`) })

func parseMounts(f files) (all []mount) {
	for _, line := range f[mountsFile] {
		words := strings.Fields(line)
		dash := slices.Index(words, "-")
		if dash < 6 || len(words) < dash+4 {
			continue
		}
		m := mount{root: unescapeMount().Replace(words[3]), point: unescapeMount().Replace(words[4]), kind: words[dash+1]}
		m.options = strings.Split(words[dash+3], ",")
		if _, err := fmt.Sscanf(words[2], "%d:%d", &m.device.major, &m.device.minor); err == nil && isPlainPath(m.point) {
			all = append(all, m)
		}
	}
	return all
}

// isPlainPath reports whether a path from a server or a host can be passed to a command, and be recognised in its output.
func isPlainPath(name string) bool { return path.IsAbs(name) && model.Printable(name, 1024) == name }

// volume is where the data directory is.
type volume struct {
	device device
	name   string // of a mapped device; others are named by their statistics
	dir    string // on the same file system, for df
}

// findVolume goes by the locks that a server holds on its data files. They name the device whatever links, namespaces and
// permissions lie between us and the directory. Without them, df has to tell.
func (r *Reader) findVolume(ctx context.Context, dataDir string) volume {
	const locksFile = "/proc/locks"
	var v volume
	if isPlainPath(dataDir) {
		v.dir = dataDir
	}
	if r.process.pid == "" {
		return v
	}
	locks := r.search(ctx,
		transport.Search{Pattern: " WRITE +" + r.process.pid + " ", Files: []string{locksFile}, Most: 16})
	held := map[device]int{}
	var most device // the redo log or a table may be elsewhere
	for _, line := range locks[locksFile] {
		var d device
		words := strings.Fields(line)
		if len(words) < 6 {
			continue
		}
		if _, err := fmt.Sscanf(words[5], "%x:%x:", &d.major, &d.minor); err == nil {
			if held[d]++; held[d] > held[most] {
				most = d
			}
		}
	}
	if len(held) == 0 {
		return v
	}
	v = volume{device: most, name: r.mappedName(ctx, most)}
	search := transport.Search{Pattern: "^[0-9]+ [0-9]+ " + most.String() + " ", Files: []string{mountsFile}, Most: 16}
	for _, m := range parseMounts(r.search(ctx, search)) {
		if v.dir == "" || (strings.HasPrefix(dataDir, m.point+"/") && len(m.point) > 1) {
			v.dir = m.point
		}
	}
	return v
}

// placeVolume finds the device by the mount point that df has named.
func (r *Reader) placeVolume(ctx context.Context, point string) {
	escaped := regexp.QuoteMeta(strings.ReplaceAll(point, " ", `\040`))
	for _, m := range parseMounts(r.grep(ctx, " "+escaped+" ", mountsFile)) {
		if m.point == point {
			r.volume.device = m.device // the last one hides the others
		}
	}
	r.volume.name = r.mappedName(ctx, r.volume.device)
}

// mappedName returns the name that LVM or LUKS gave a device, or "".
func (r *Reader) mappedName(ctx context.Context, d device) string {
	file := "/sys/dev/block/" + d.String() + "/dm/name"
	return strings.Join(r.grep(ctx, ".", file).words(file, ""), " ")
}

// space is what df says.
type space struct {
	size, free model.Num
	point      string
}

// parseSpace reads the words of df -Pk. Names may contain spaces, so it starts from the percentage.
func parseSpace(words []string) space {
	at := slices.IndexFunc(words, func(word string) bool { return strings.HasSuffix(word, "%") })
	s := space{size: kibibytes(numberAt(words, at-3)), free: kibibytes(numberAt(words, at-1)), point: strings.Join(words[at+1:], " ")}
	if s.size.V == 0 || !s.free.Known || s.free.V > s.size.V || !isPlainPath(s.point) {
		return space{}
	}
	return s
}
