package demo

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
)

// differences runs the queries on a real and a simulated server and lists the column names that differ.
func differences(ctx context.Context, realDSN, simulatedDSN string, queries []string) ([]string, error) {
	var shapes [2][][]string
	for i, dsn := range []string{realDSN, simulatedDSN} {
		var err error
		if shapes[i], err = columnsOf(ctx, dsn, queries); err != nil {
			return nil, err
		}
	}
	var out []string
	for q, query := range queries {
		want, got := shapes[0][q], shapes[1][q]
		for i := range max(len(want), len(got)) {
			switch {
			case i >= len(got):
				out = append(out, fmt.Sprintf("%s: column %d is missing, the server has %s", query, i, want[i]))
			case i >= len(want):
				out = append(out, fmt.Sprintf("%s: column %d is too many: %s", query, i, got[i]))
			case got[i] == "Grants" && strings.HasPrefix(want[i], "Grants for "): // it is named after the account
			case want[i] != got[i]:
				out = append(out, fmt.Sprintf("%s: column %d is %s, the server has %s", query, i, got[i], want[i]))
			}
		}
	}
	return out, nil
}

// columnsOf returns the column names of each query.
func columnsOf(ctx context.Context, dsn string, queries []string) (shapes [][]string, err error) {
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	for _, query := range queries {
		shape, err := shapeOf(ctx, db, query)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", query, err)
		}
		shapes = append(shapes, shape)
	}
	return shapes, nil
}

func shapeOf(ctx context.Context, db *sql.DB, query string) ([]string, error) {
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	shape, err := rows.Columns()
	return shape, errors.Join(err, rows.Err())
}
