package topics

import "signalbox.internal/odb"

// ClientQueues maps the topics that a client with the given ID and spec pulls to the IDs of their queues.
func ClientQueues(id string, spec *odb.PubSubSpec) map[string]string {
	queues := map[string]string{}
	for topic, q := range newClient(odb.Named[*odb.PubSubSpec]{Definition: odb.Definition{ID: id}, S: spec}).queues {
		queues[topic] = q.id
	}
	return queues
}
