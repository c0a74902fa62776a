package preflight

// This file reads from a node's host what package preflight judges its next start by. It serves galeratop
// preflight and the readings of plans alike. Start with Host.Read.
