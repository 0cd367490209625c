package acme

import (
	"context"
	"errors"
	"fmt"
	"slices"

	protocol "github.com/mholt/acmez/v3/acme"

	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/odb/message"
)

var orderDenied = message.Template{
	Code: "acme_order_denied",
	Text: "the CA does not permit the account to order these hosts; remove the host that it names, or have it approved: {detail}",
}

// challengeTypes returns the types to try, starting with the one that succeeded last.
func (a *attempt) challengeTypes() []string {
	types := []string{protocol.ChallengeTypeHTTP01, protocol.ChallengeTypeTLSALPN01}
	if chosen := a.def.S.ACME.Challenge; slices.Contains(types, chosen) {
		return []string{chosen}
	}
	if a.Challenge == protocol.ChallengeTypeTLSALPN01 {
		slices.Reverse(types)
	}
	return types
}

// obtain sets the certificate. Without a stored order, it places one for each challenge type until one is validated.
func (a *attempt) obtain(ctx context.Context) error {
	if a.hasOrder(a.def) {
		return a.resume(ctx)
	}
	var failed validationErrors
	for _, challengeType := range a.challengeTypes() {
		login, order, err := a.placeOrder(ctx)
		if err != nil {
			return err
		}
		err = a.validate(ctx, login, order, challengeType)
		if rejection, ok := errors.AsType[*validationError](err); ok {
			failed = append(failed, rejection)
			continue
		}
		if err != nil {
			return err
		}
		return a.finalize(ctx, login, order)
	}
	return failed
}

// placeOrder creates an order. It replaces an account that the CA has forgotten or deactivated.
func (a *attempt) placeOrder(ctx context.Context) (protocol.Account, protocol.Order, error) {
	profile, err := chooseProfile(a.def.S.ACME, a.profiles)
	wanted := protocol.Order{Profile: profile, Replaces: a.replaces()}
	if err != nil {
		return protocol.Account{}, wanted, err
	}
	for _, host := range a.def.S.ACME.Hosts {
		wanted.Identifiers = append(wanted.Identifiers, identifierOf(host))
	}
	for {
		login, err := a.login(ctx)
		if err != nil {
			return login, wanted, err
		}
		order, err := a.client.NewOrder(ctx, login, wanted)
		problem, isProblem := problemOf(err)
		switch {
		case err == nil:
			a.updateContact(ctx, login)
			return login, order, nil
		case !isProblem || a.transport.throttled || a.transport.retryAfter > 0:
			return login, order, err
		case wanted.Replaces != "": // an interrupted order may have replaced it already
			wanted.Replaces = ""
		case !a.hasRegistered && a.isClosed(ctx, login, problem):
			if err := a.useSharedAccount(ctx, a.Account.Key); err != nil {
				return login, order, err
			}
		case problem.Type == protocol.ProblemTypeUnauthorized:
			return login, order, orderDenied.New("detail", printable(describe(problem)))
		default:
			return login, order, err
		}
	}
}

// replaces identifies the certificate that is renewed, which exempts the order from some rate limits.
func (a *attempt) replaces() string {
	pair, err := a.Certificate.pair()
	if err != nil || a.Certificate.Target != targetOf(a.def) {
		return ""
	}
	id, _ := protocol.ARIUniqueIdentifier(pair.Leaf) // it is optional
	return id
}

// validate proves control of the order's hosts. The error is a [*validationError] if another type may succeed.
func (a *attempt) validate(ctx context.Context, login protocol.Account, order protocol.Order, challengeType string) error {
	var pending []protocol.Authorization
	var offered []protocol.Challenge
	var open []challenge
	for _, url := range order.Authorizations {
		authz, err := a.client.GetAuthorization(ctx, login, url)
		if err != nil {
			return fmt.Errorf("read authorization: %w", err)
		}
		if authz.Status == protocol.StatusValid {
			continue
		}
		i := slices.IndexFunc(authz.Challenges, func(c protocol.Challenge) bool { return c.Type == challengeType })
		if i < 0 {
			return &validationError{host: authz.Identifier.Value, challenge: challengeType}
		}
		c := authz.Challenges[i]
		pending, offered = append(pending, authz), append(offered, c)
		open = append(open, challenge{Type: c.Type, Host: authz.Identifier.Value, Token: c.Token, Response: c.KeyAuthorization})
	}
	if len(open) == 0 {
		return nil
	}
	if err := a.report(ctx, acmeapi.StepValidating, open); err != nil {
		return err
	}
	for i, authz := range pending { // one at a time, so that a closed port costs one failed validation
		if offered[i].Status == protocol.StatusPending { // an interrupted attempt may have started it
			if _, err := a.client.InitiateChallenge(ctx, login, offered[i]); err != nil {
				return fmt.Errorf("start challenge: %w", err)
			}
		}
		result, err := a.client.PollAuthorization(ctx, login, authz)
		if problem, ok := problemOf(err); ok && result.Status == protocol.StatusInvalid {
			return &validationError{host: authz.Identifier.Value, challenge: challengeType, problem: &problem}
		}
		if err != nil {
			return err
		}
	}
	a.Challenge = challengeType
	return nil
}
