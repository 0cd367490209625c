package joining

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/shellword"
)

// Witnesses is the group of nodes that keep the ODB, as far as it concerns its witnesses.
type Witnesses interface {
	Witnesses() ([]replica.Witness, error)
	AddWitness(ctx context.Context, w replica.Witness) error
	RemoveWitness(ctx context.Context, name string) error
}

// witnessHash returns what is kept of the secret of a witness's token. It is another one
// than that of a node's, so neither token is of use to the other.
func witnessHash(secret string) string { return cluster.HashJoinSecret("witness " + secret) }

// Witness takes a witness into the group that keeps the ODB, and gives it a certificate but
// none of the cluster's keys. Who is in already gets another certificate without a token:
// only it has the key. Denied means that it guesses, or was removed.
func (a *Admission) Witness(ctx context.Context, in joinapi.WitnessAsk) (joinapi.WitnessAnswer, error) {
	const op = "join as a witness"
	if _, port, err := net.SplitHostPort(in.Address); err != nil || port == "" {
		return joinapi.WitnessAnswer{}, odb.Errorf(odb.Invalid, op, in.Name, "the address %q is not HOST:PORT", in.Address)
	}
	name := odb.CleanName(in.Name)
	if err := odb.CheckName(name); err != nil {
		return joinapi.WitnessAnswer{}, odb.Errorf(odb.Invalid, op, in.Name, "%w", err)
	}
	id, err := idOfRequest(in.Request)
	if err != nil {
		return joinapi.WitnessAnswer{}, odb.Errorf(odb.Invalid, op, in.Name, "the request does not prove possession of a private key")
	}
	all, err := a.cfg.Witnesses.Witnesses()
	if err != nil {
		return joinapi.WitnessAnswer{}, err
	}
	if !slices.ContainsFunc(all, func(w replica.Witness) bool { return w.ID == id }) {
		if in.Token == "" {
			return joinapi.WitnessAnswer{}, odb.Errorf(odb.Denied, op, in.Name, "it is not a witness of this cluster, or has been removed")
		}
		if v, taken := a.cfg.Roster.View(name); taken {
			return joinapi.WitnessAnswer{}, odb.Errorf(odb.Conflict, op, in.Name, "the node %s already has this name; choose another with --name", v.ID)
		}
		if slices.ContainsFunc(all, func(w replica.Witness) bool { return w.Name == name }) {
			return joinapi.WitnessAnswer{}, odb.Errorf(odb.Conflict, op, in.Name, "another witness already has this name; choose another with --name, or remove that witness: signalbox witness remove %s", shellword.Quote(name))
		}
		if _, err := a.cfg.Store.UseJoinToken(ctx, in.Token, witnessHash(in.Secret)); err != nil {
			return joinapi.WitnessAnswer{}, err
		}
		if err := a.cfg.Witnesses.AddWitness(ctx, replica.Witness{ID: id, Name: name, At: in.Address}); err != nil {
			return joinapi.WitnessAnswer{}, err
		}
	}
	return a.witnessAnswer(in.Request)
}

func (a *Admission) witnessAnswer(request []byte) (joinapi.WitnessAnswer, error) {
	dsn, err := odb.ParseDSN(a.cfg.ODB())
	if err != nil {
		return joinapi.WitnessAnswer{}, err
	}
	out := joinapi.WitnessAnswer{Cluster: a.cfg.Cluster, Group: dsn.Group, Network: a.cfg.Network, UpgradeKeys: a.cfg.UpgradeKeys}
	if out.Certificate, err = a.cfg.Certify(request); err != nil {
		return out, err
	}
	if out.Authorities, err = hostfs.ReadFile(filepath.Join(a.cfg.Dir, datadir.CACert)); err != nil {
		return out, fmt.Errorf("send the CA certificate: %w", err)
	}
	for _, v := range a.cfg.Roster.Views() {
		out.Nodes = append(out.Nodes, v.Member)
	}
	return out, nil
}

// RemoveWitness takes a witness out of the group, by its name or id.
func (a *Admission) RemoveWitness(ctx context.Context, name string) error {
	return a.cfg.Witnesses.RemoveWitness(ctx, name)
}
