import { addLayer } from "paxbench";
import raft from "paxbench/protocols/raft";

export default addLayer(raft, { name: "empty", title: "Empty", summary: "a test", papers: [], create: () => ({}) });
