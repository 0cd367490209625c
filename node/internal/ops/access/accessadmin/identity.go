package accessadmin

import (
	"cmp"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func (h Handlers) listIdentityProviders(*endpoint.Call, wire.None) (api.List[signinapi.IdentityProvider], error) {
	return api.List[signinapi.IdentityProvider]{Items: h.Access.IdentityProviders()}, nil
}

func (h Handlers) startOIDC(c *endpoint.Call, req wire.Body[base.StartOIDC]) (base.OIDCFlow, error) {
	in := req.Body
	if in.Device == (in.RedirectURI != "") {
		return base.OIDCFlow{}, odb.Faults{{Pointer: "/redirect_uri", Message: "either redirect_uri or device is required, but not both"}}.Err("sign in", "")
	}
	return h.Access.StartOIDC(c, in)
}

func (h Handlers) finishOIDC(c *endpoint.Call, req wire.Body[signinapi.FinishOIDC]) (signinapi.Me, error) {
	in := req.Body
	wanted := signinapi.SignIn{Token: in.Token, Renewal: in.Renewal}
	if err := cmp.Or(checkRenewable(wanted), h.Access.AdmitSignIn(c)); err != nil {
		return signinapi.Me{}, err
	}
	return h.Access.FinishOIDC(c, in)
}

func (h Handlers) testSignIn(c *endpoint.Call, in wire.NameAndBody[signinapi.TestSignIn]) (signinapi.SignInReport, error) {
	return h.Access.TestSignIn(c, odb.CleanName(in.Name), in.Body)
}
