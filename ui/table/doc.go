// Package table is a generic table with sorting, filtering, scrolling and tagging. It does not know what its rows mean;
// panes define the columns. Start at Column.
package table
