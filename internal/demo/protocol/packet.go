package protocol

import (
	"encoding/binary"
	"errors"
	"io"
)

// maxPayload is the length of a packet that continues in the next one.
const maxPayload = 1<<24 - 1

// maxStatement is the equivalent of max_allowed_packet.
const maxStatement = 64 << 20

var errTooLong = errors.New("the client sends more than max_allowed_packet")

// read returns the client's next message, joining split packets.
func (c *Conn) read() ([]byte, error) {
	var all []byte
	for {
		var head [4]byte
		if _, err := io.ReadFull(c.conn, head[:]); err != nil {
			return nil, err
		}
		c.seq = head[3] + 1
		head[3] = 0
		length := int(binary.LittleEndian.Uint32(head[:]))
		if len(all)+length > maxStatement {
			return nil, errTooLong
		}
		part := make([]byte, length)
		if _, err := io.ReadFull(c.conn, part); err != nil {
			return nil, err
		}
		if all = append(all, part...); length < maxPayload {
			return all, nil
		}
	}
}

// write sends a packet, in parts if it is long.
func (c *Conn) write(body []byte) error {
	for {
		part := body[:min(len(body), maxPayload)]
		length := len(part)
		if _, err := c.conn.Write([]byte{byte(length), byte(length >> 8), byte(length >> 16), c.seq}); err != nil {
			return err
		}
		c.seq++
		if _, err := c.conn.Write(part); err != nil {
			return err
		}
		if body = body[length:]; length < maxPayload {
			return nil
		}
	}
}

// AppendText appends a length-encoded string.
func AppendText(b []byte, text string) []byte { return append(AppendLength(b, len(text)), text...) }

// AppendLength appends a length-encoded integer.
func AppendLength(b []byte, n int) []byte {
	switch {
	case n < 251:
		return append(b, byte(n))
	case n < 1<<16:
		return append(b, 0xfc, byte(n), byte(n>>8))
	case n < 1<<24:
		return append(b, 0xfd, byte(n), byte(n>>8), byte(n>>16))
	}
	return binary.LittleEndian.AppendUint64(append(b, 0xfe), uint64(n)) //nolint:gosec // a length
}
