package humanize

// This file breaks the prose of commands into lines. It never splits a word, so flags and paths can be copied.
