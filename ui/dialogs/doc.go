// Package dialogs holds the screens that lead to a change of the cluster: the node menu, prompts, plan confirmation,
// run progress and the watch rule. What a plan does is decided in package actions. Start at dialog.go.
package dialogs
