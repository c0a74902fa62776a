package salvage

import (
	"fmt"
	"net/url"
	"path/filepath"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
)

// Pages is the folder that keeps the content of a node's page files, from its stop until its SST.
type Pages string

// PagesOf names it after the position of the stop: a node that has run since may have other writes at those seqnos.
func PagesOf(dir, node, history string, seqno int64) Pages {
	return Pages(filepath.Join(dir, url.PathEscape(fmt.Sprintf("pages-%s-%s-%d", node, history, seqno))))
}

// Save stores them.
func (p Pages) Save(paged []*writeset.Transaction, now time.Time) error {
	saved := &Saved{Lost: &sides.Side{Transactions: paged}, Kept: &sides.Side{Unread: "it was not saved"}}
	_, err := saved.Save(string(p), now)
	return err
}

// Load returns nothing if none were saved.
func (p Pages) Load() (paged []*writeset.Transaction, err error) {
	for _, path := range Files(string(p)) {
		saved, err := Open(path)
		if err != nil {
			return nil, err
		}
		paged = append(paged, saved.Lost.Transactions...)
	}
	return paged, nil
}
