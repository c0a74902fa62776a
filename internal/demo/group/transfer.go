package group

import "time"

// joinPosition returns the position that the node announces to the group.
func (n *Node) joinPosition() string {
	if n.blank {
		return NilUUID + ":-1"
	}
	return n.Position()
}

// SSTScript returns the name of the SST script.
func (n *Node) SSTScript() string {
	return "wsrep_sst_" + n.Engine.Profile.Variable("wsrep_sst_method").Initial(n)
}

// begin logs the start of a transfer and, for an SST, invalidates the joiner's data.
func (j *Join) begin() {
	n := j.node
	for _, m := range n.View.Members {
		if !m.Arbitrator {
			m.Log.note("WSREP: Member %d.0 (%s) requested state transfer from '*any*'. Selected %d.0 (%s)(SYNCED) as donor.",
				n.LocalIndex, n.wsrepName(), j.Donor.LocalIndex, j.Donor.wsrepName())
		}
	}
	n.Log.note("WSREP: Shifting PRIMARY -> JOINER (TO: %d)", n.View.Seqno)
	if !j.SST {
		n.Log.note("WSREP: Receiving IST: %d writesets, seqnos %d-%d", j.To-j.From, j.From+1, j.To)
		return
	}
	n.Log.note("WSREP: Running: '%s --role 'joiner' --datadir '%s/''", n.SSTScript(), n.Disk.Data)
	n.Log.note("WSREP_SST: [INFO] Waiting for SST streaming to complete!")
	j.Donor.Log.note("WSREP: Running: '%s --role 'donor' --address '%s:4444/xtrabackup_sst//1''", n.SSTScript(), n.Name)
	if f, is := n.Disk.Files[n.Disk.DataPath(TablesFile)]; is {
		f.Size = 0
		n.Disk.Files[n.Disk.DataPath(TablesFile)] = f
	}
	n.Disk.write(SSTMark, "")
	n.Disk.Files[n.Disk.DataPath(n.sstDir())] = File{Dir: true}
	n.Disk.WriteGrastate(Grastate{})
}

// sstDir is where the node receives an SST.
func (n *Node) sstDir() string {
	if n.Engine.Profile.PXCSince(80000) {
		return "sst-xb-tmpdir"
	}
	return ".sst"
}

const progressEvery = 2 * time.Second

// progress logs the progress of the transfer, at most once per progressEvery.
func (j *Join) progress() {
	n := j.node
	if n.Engine.Now-j.lastLogged < progressEvery {
		return
	}
	j.lastLogged = n.Engine.Now
	if j.SST {
		share := min(float64(n.Engine.Now-j.began)/float64(n.Engine.SST), 1)
		n.Log.note("WSREP_SST: [INFO] Streaming to %s/: %.1f GiB of %d GiB",
			n.Disk.DataPath(n.sstDir()), share*(DataSize>>30), int64(DataSize>>30))
		return
	}
	done, all := int64(j.At)-j.From, j.To-j.From
	n.Log.note("WSREP: Receiving IST... %.1f%% (%d/%d events) complete.", 100*float64(done)/float64(max(all, 1)), done, all)
}

// install puts the files of a completed SST in place.
func (j *Join) install() {
	n := j.node
	n.Disk.fill()
	n.Disk.remove(SSTMark)
	n.Disk.remove(n.sstDir())
	n.blank = false
	n.Log.note("WSREP_SST: [INFO] Total time on joiner: %d seconds", int((n.Engine.Now-j.began)/time.Second))
}
