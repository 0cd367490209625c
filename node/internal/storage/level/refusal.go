package level

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/replica"
)

// probeTimeout is how long a member has to respond. After that, it counts as stopped.
const probeTimeout = 3 * time.Second

// probe describes a member if it runs a release before the previous one, and otherwise returns "".
type probe func(ctx context.Context, trust cluster.PeerConfig) string

// CheckNode returns an error if another member of the cluster in a data directory runs a release before the previous
// one. It asks the members themselves, because records can be stale. It changes nothing, and the node may be running.
func CheckNode(ctx context.Context, dir, clusterName string) error {
	nodes := knownNodes(dir)
	if len(nodes) == 0 {
		return nil
	}
	identity, trust, err := nodeTrust(dir, clusterName)
	if err != nil {
		return err
	}
	var probes []probe
	for _, n := range nodes {
		if n.ID != identity.ID() && mayBeUnsupported(n) {
			probes = append(probes, probeNode(n))
		}
	}
	for _, group := range raftgroup.StoredGroups(dir) {
		witnesses, _ := replica.StoredWitnesses(raftgroup.ReplicaDir(dir, group)) //nolint:errcheck // the start repairs or reports it
		for _, w := range witnesses {
			probes = append(probes, probeReplica("witness "+w.Name, group, peer.Target{ID: w.ID, Control: w.At}))
		}
	}
	return refuse(ctx, trust, probes)
}

// CheckWitness is [CheckNode] for a witness of a group with these nodes.
func CheckWitness(ctx context.Context, trust cluster.PeerConfig, group string, nodes []odb.Member) error {
	var probes []probe
	for _, n := range nodes {
		if mayBeUnsupported(n) {
			probes = append(probes, probeReplica("node "+n.Name, group, peer.Target{ID: n.ID, Control: n.Control}))
		}
	}
	return refuse(ctx, trust, probes)
}

// mayBeUnsupported goes by the version that a node last reported, so that most starts wait for no other node.
func mayBeUnsupported(n odb.Member) bool {
	return n.Removed.IsZero() && n.Control != "" && release.LevelOf(n.Version).Unsupported()
}

// knownNodes returns the list that the node has stored for a start without the ODB. A damaged list is empty.
func knownNodes(dir string) (all []odb.Member) {
	text, err := hostfs.ReadFile(filepath.Join(dir, datadir.Members))
	if err != nil || json.Unmarshal(text, &all) != nil {
		return nil
	}
	return all
}

// nodeTrust has a certificate that is not stored.
func nodeTrust(dir, clusterName string) (identity *cluster.Identity, trust cluster.PeerConfig, err error) {
	keys := filepath.Join(dir, datadir.Keys)
	authority, err := cluster.OpenAuthority(keys, clusterName)
	if err != nil {
		return nil, trust, err
	}
	if identity, err = cluster.OpenIdentity(keys); err != nil {
		return nil, trust, err
	}
	cert, err := authority.Issue(identity, identity.ID(), nil)
	return identity, cluster.PeerConfig{
		Certificate: func() *tls.Certificate { return &cert },
		Pool:        authority.Pool,
		Member:      func(string) bool { return true }, // each probe expects one ID
	}, err
}

func probeNode(n odb.Member) probe {
	return func(ctx context.Context, trust cluster.PeerConfig) string {
		client := peer.NewClient(trust)
		defer client.Close()
		var hello struct {
			Version string `json:"version"`
		}
		err := client.Call(ctx, peer.Target{ID: n.ID, Control: n.Control}, "/hello", nil, &hello)
		if err != nil || !release.LevelOf(hello.Version).Unsupported() {
			return ""
		}
		return fmt.Sprintf("node %s (%s)", n.Name, hello.Version)
	}
}

// probeReplica asks a member's replica, which is all that a witness serves or may call.
func probeReplica(name, group string, to peer.Target) probe {
	return func(ctx context.Context, trust cluster.PeerConfig) string {
		conn, err := raftgroup.Dial(ctx, trust, group, to)
		if err != nil {
			return ""
		}
		defer conn.Close() //nolint:errcheck // only read
		if conn.SetDeadline(time.Now().Add(probeTimeout)) != nil || !replica.LacksComparison(conn) {
			return ""
		}
		return name
	}
}

func refuse(ctx context.Context, trust cluster.PeerConfig, probes []probe) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	older := make([]string, len(probes))
	var running sync.WaitGroup
	for i, p := range probes {
		running.Go(func() { older[i] = p(ctx, trust) })
	}
	running.Wait()
	older = slices.DeleteFunc(older, func(member string) bool { return member == "" })
	if len(older) == 0 {
		return nil
	}
	return fmt.Errorf("this release cannot run beside the older release of %s; install Signalbox %s on them first, or stop them and upgrade them to this release",
		strings.Join(older, ", "), release.Previous.Version())
}
