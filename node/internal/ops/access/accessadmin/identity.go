package accessadmin

import (
	"cmp"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

func (h Handlers) listIdentityProviders(*endpoint.Call, wire.None) (api.List[api.IdentityProvider], error) {
	return api.List[api.IdentityProvider]{Items: h.Access.IdentityProviders()}, nil
}

func (h Handlers) startOIDC(c *endpoint.Call, req wire.Body[api.StartOIDC]) (api.OIDCFlow, error) {
	in := req.Body
	if in.Device == (in.RedirectURI != "") {
		return api.OIDCFlow{}, odb.Faults{{Pointer: "/redirect_uri", Message: "either redirect_uri or device is required, but not both"}}.Err("sign in", "")
	}
	return h.Access.StartOIDC(c, in)
}

func (h Handlers) finishOIDC(c *endpoint.Call, req wire.Body[api.FinishOIDC]) (api.Me, error) {
	in := req.Body
	wanted := api.SignIn{Token: in.Token, Renewal: in.Renewal}
	if err := cmp.Or(checkRenewable(wanted), h.Access.AdmitSignIn(c)); err != nil {
		return api.Me{}, err
	}
	return h.Access.FinishOIDC(c, in)
}

func (h Handlers) testSignIn(c *endpoint.Call, in wire.NameAndBody[api.TestSignIn]) (api.SignInReport, error) {
	return h.Access.TestSignIn(c, odb.CleanName(in.Name), in.Body)
}
