// Package salvage keeps the writes that a split brain loses, and turns them into SQL and a list for a person to review.
// It changes no server.
package salvage

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/statefile"
)

// Saved is both sides of a split brain. Its file is gzipped JSON: this, and then the transactions of each side.
type Saved struct {
	Format  string        `json:"format"`
	Version int           `json:"version"`
	Cluster string        `json:"cluster"`
	Lost    *sides.Side   `json:"lost"`
	Kept    *sides.Side   `json:"kept"`
	Counts  [2]int        `json:"counts"`
	Tables  []*Definition `json:"tables"` // on the side that is kept
	// These are as a server of that side said when it was asked for the tables.
	ClusterName string `json:"cluster_name,omitempty"`
	MySQL       bool   `json:"mysql,omitempty"`
	// Stayed are the nodes that were still on the lost side when its node left, and so may have later writes.
	Stayed []string `json:"stayed,omitempty"`
	// Losses are the IDs under which these writes are an open problem: see model.LostWrites.
	Losses []string `json:"losses,omitempty"`
	// Fits are what the kept data says about guessed references, by guessed.name.
	Fits map[string]Fit `json:"fits,omitempty"`
}

const format, version, extension = "galeratop lost writes", 1, ".gtw"

// Dir returns where files are saved, given the state directory. galeratop never removes one.
func Dir(state string) string { return filepath.Join(state, "lost-writes") }

// Files returns those of some folders and of their spare places, oldest first.
func Files(dirs ...string) (paths []string) {
	places := make([]string, 0, len(dirs))
	for _, dir := range slices.Compact(dirs) {
		places = append(places, statefile.Places(dir)...)
	}
	for _, place := range places {
		entries, _ := os.ReadDir(place) // then there are none
		for _, e := range entries {
			if strings.HasSuffix(e.Name(), extension) {
				paths = append(paths, filepath.Join(place, e.Name()))
			}
		}
	}
	slices.SortFunc(paths, func(a, b string) int { return cmp.Compare(filepath.Base(a), filepath.Base(b)) })
	return paths
}

// recalled is how many of the newest files Recall reads: one for each node of a large side.
const recalled = 8

// Recall takes the lost side from an earlier save of the same writes, if that knew where they begin and this one does
// not. The evidence for that can go, as when the side that is kept starts a new history. And a node that has joined
// its side by SST never had it.
func (s *Saved) Recall(dir string) {
	paths, own := Files(dir), s.Lost.Transactions
	if !s.Lost.ForkUnknown() || len(own) == 0 {
		return
	}
	for _, path := range slices.Backward(paths[max(0, len(paths)-recalled):]) {
		earlier, err := Open(path)
		if err != nil || earlier.Lost.ForkUnknown() || len(earlier.Lost.Transactions) == 0 {
			continue
		}
		a, b := own[len(own)-1], earlier.Lost.Transactions[len(earlier.Lost.Transactions)-1]
		sameNode := earlier.Lost.Node == s.Lost.Node && earlier.Lost.History == s.Lost.History
		if sameNode && a.Seqno == b.Seqno && a.ID == b.ID {
			s.Lost = earlier.Lost
			return
		}
		if node := s.Lost.Node; node != earlier.Lost.Node && earlier.Lost.SameWrites(s.Lost) {
			s.Lost = sides.Merge(earlier.Lost, s.Lost)
			s.Lost.Node = node
			return
		}
	}
}

// Save writes a new file that only this user, or their team, can read.
func (s *Saved) Save(dir string, now time.Time) (path string, err error) {
	if err := statefile.MakeDir(dir); err != nil {
		return "", err
	}
	file, err := statefile.CreateTemp(dir, now.UTC().Format("20060102T150405Z")+"-*"+extension)
	if err != nil {
		return "", err
	}
	s.Format, s.Version, s.Counts = format, version, [2]int{len(s.Lost.Transactions), len(s.Kept.Transactions)}
	packer := gzip.NewWriter(file)
	out := json.NewEncoder(packer)
	err = out.Encode(s)
	for _, t := range slices.Concat(s.Lost.Transactions, s.Kept.Transactions) {
		err = cmp.Or(err, out.Encode(t))
	}
	if err := errors.Join(err, packer.Close(), file.Sync(), file.Close()); err != nil {
		return "", errors.Join(err, os.Remove(file.Name()))
	}
	return file.Name(), nil
}

// Open is Load for a path.
func Open(path string) (*Saved, error) {
	file, err := bounded.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	saved, err := Load(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return saved, nil
}

// LossesIn returns the Losses of a file without reading its transactions, or none if it is no such file.
func LossesIn(path string) []string {
	file, err := bounded.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }() // it was only read
	var head Saved
	if plain, err := gzip.NewReader(file); err == nil {
		_ = newRecords(plain).head(&head) // Open says what is wrong with it
	}
	return head.Losses
}

var errUnpacked = errors.New("it has been unpacked: name the original, or compress it with gzip again")

// Load reads a file whole, or not at all.
func Load(file io.Reader) (*Saved, error) {
	foreign := errors.New("it is not a file of lost writes; for copies of galera.cache, use --lost and --kept")
	packed := bufio.NewReader(file)
	if start, _ := packed.Peek(2 * len(format)); bytes.Contains(start, []byte(format)) && start[0] == '{' {
		return nil, errUnpacked
	}
	plain, err := gzip.NewReader(packed)
	if err != nil {
		return nil, foreign
	}
	s, in := &Saved{}, newRecords(plain)
	err = in.head(s)
	switch {
	case s.Format == format && s.Version > version:
		return nil, fmt.Errorf("it has version %d: use a newer galeratop", s.Version)
	case err != nil:
	case s.Format != format || s.Lost == nil || s.Kept == nil:
		return nil, foreign
	default:
		err = s.loadTransactions(in)
	}
	if err == nil {
		_, err = io.Copy(io.Discard, in) // the checksum comes last
	}
	if _, tooLarge := errors.AsType[*bounded.TooLargeError](err); tooLarge {
		return nil, fmt.Errorf("recover has not saved it like this: unpacked, a part of it is %w", err)
	}
	if _, tooMany := errors.AsType[*bounded.TooManyError](err); tooMany {
		return nil, fmt.Errorf("recover has not saved it like this: a part of it has %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("it is damaged or cut off, so copy it again: %w", err)
	}
	return s, nil
}

func (s *Saved) loadTransactions(in *records) error {
	if slices.ContainsFunc(s.Tables, (*Definition).damaged) {
		return errors.New("the definition of a table is incomplete")
	}
	for i, side := range []*sides.Side{s.Lost, s.Kept} {
		for range s.Counts[i] {
			t, err := in.transaction()
			if err != nil {
				return err
			}
			side.Transactions = append(side.Transactions, t)
		}
	}
	return nil
}
