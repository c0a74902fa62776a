// Package themes loads the console's colour themes: TOML files that assign a style to each role on the screen. Turning
// styles into escape sequences belongs in ui/draw. Start at theme.go.
package themes
