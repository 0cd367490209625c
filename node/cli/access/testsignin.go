package access

import (
	"context"
	"encoding/json"
	"fmt"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// testSignIn implements login --test.
func (a *app) testSignIn(ctx context.Context, c *client.Client, identity string, device bool, given []string) error {
	report, err := a.requestSignInReport(ctx, c, identity, device, given)
	if err != nil {
		return fmt.Errorf("test sign-in with %s: %w", identity, err)
	}
	if err := a.Show(report, func(o *screen.Screen) { showSignInReport(o, report) }); err != nil || report.OK {
		return err
	}
	return command.Failf(command.ExitFailed, "test sign-in with %s: %s", identity, screen.Clean(report.Error))
}

func (a *app) requestSignInReport(ctx context.Context, c *client.Client, identity string, device bool, given []string) (signinapi.SignInReport, error) {
	definition, err := c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "identity", Name: identity}) // the public list omits disabled providers
	if err != nil {
		return signinapi.SignInReport{}, err
	}
	var spec struct{ Type string }
	if err := json.Unmarshal(definition.Spec, &spec); err != nil {
		return signinapi.SignInReport{}, err
	}
	password, err := a.providerPassword(spec.Type, device, given)
	switch {
	case err != nil:
		return signinapi.SignInReport{}, err
	case spec.Type == odb.IdentityLDAP:
		return c.TestSignIn(ctx, identity, signinapi.TestSignIn{Account: given[0], Password: password})
	case device:
		return c.TestSignInWithDevice(ctx, identity, a.showDeviceCode)
	}
	return c.TestSignInWithBrowser(ctx, identity, a.browserOpener(ctx))
}

func showSignInReport(o *screen.Screen, report signinapi.SignInReport) {
	var claims, groups [][]screen.Cell
	for _, claim := range report.Claims {
		claims = append(claims, screen.Row(claim.Source, claim.Name, claim.Value))
	}
	for _, group := range report.Groups {
		groups = append(groups, screen.Row(screen.OrDash(string(group.Role)), group.Name))
	}
	if len(claims) > 0 {
		o.Table([]string{"SOURCE", "CLAIM", "VALUE"}, claims)
		o.Line("")
	}
	if len(groups) > 0 {
		o.Table([]string{"ROLE", "GROUP"}, groups)
		o.Line("")
	}
	if !report.OK {
		return
	}
	o.Line("%s would get the role %s. No account or token was created.", screen.Clean(report.Account), report.Role)
	if !report.Renewable {
		o.Line("The provider issued no refresh token, so the desktop app must sign in again after the recheck interval.")
	}
}
