package statefile

// This file checks that only the current user and root can change a file, as configuration and state files require.
// It neither reads files nor repairs permissions. Start at Check.
