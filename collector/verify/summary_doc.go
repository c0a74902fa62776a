package verify

// This file renders the result of a comparison as text, as one line and as findings. Comparing belongs to verify,
// exit codes to cli. Start at text.go.
