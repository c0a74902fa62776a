#!/usr/bin/env python3
"""An on_finding program that tells of each problem when it begins, becomes critical, and ends.

    notify.py slack FILE                 FILE holds the address of the webhook
    notify.py pagerduty FILE [URL]       FILE holds the routing key
    notify.py mail FROM TO [HOST:PORT]   through the mail server on localhost, or this one

Secrets are in files, because arguments show in the process list. Headlines quote clients: keep them out of shells.
"""

import hashlib
import html
import json
import smtplib
import sys
import urllib.error
import urllib.request
from datetime import timedelta
from email.message import EmailMessage
from email.utils import formatdate, parseaddr
from pathlib import Path

TIMEOUT = 20  # galeratop waits for 30 seconds
REJECTED = 65  # the exit code after which galeratop does not try again


def severity(event):
    return "critical" if event["finding"]["level"] == 3 else "warning"


def has_ended(event):
    return event["problem_change"] == "ended"


def summary(event):
    text = f"{severity(event)}: {event['finding']['title']}"
    if has_ended(event):
        lasted = timedelta(seconds=event.get("lasted_seconds", 0))
        text = f"resolved after {lasted}: {event['finding']['title']}. The verdict now: {event['headline']}"
    return " ".join(f"{event['cluster']}: {text}".split())


def advice(event):
    if has_ended(event):
        return {}
    finding = event["finding"]
    parts = {"Why": finding["why"], "First step": (finding["do"] or [""])[0], "Console": event["console"]}
    parts["Run the commands on"] = event.get("host")
    return {name: text for name, text in parts.items() if text}


def lines(event):
    return [summary(event), *(f"{name}: {text}" for name, text in advice(event).items())]


def post(url, body):
    request = urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=TIMEOUT).close()


def secret(file):
    return Path(file).read_text(encoding="utf-8-sig").strip()


def slack(event, file):
    # Slack reads <!channel> and links between angle brackets.
    post(secret(file), {"text": html.escape("\n".join(lines(event)), quote=False), "mrkdwn": False})


def dedup_key(event, worsenings):
    key = f"galeratop/{event['cluster']}/{event['problem']}" + (f"/critical-{worsenings}" if worsenings else "")
    # PagerDuty takes 255 bytes.
    return key if len(key.encode()) <= 255 else "galeratop/" + hashlib.sha256(key.encode()).hexdigest()


def alerts(event):
    """Returns the actions for PagerDuty, each with its alert. A trigger for an open alert would page nobody."""
    # An older galeratop does not count, so any critical problem of its may have worsened.
    last = event.get("worsenings", int(severity(event) == "critical"))
    if event["problem_change"] == "began":
        return [("trigger", 0)]
    if has_ended(event):
        return [("resolve", alert) for alert in sorted({0, last})]
    return [("trigger", last), ("resolve", last - 1)] if last > 1 else [("trigger", last)]


def pagerduty(event, file, url="https://events.pagerduty.com/v2/enqueue"):
    for action, alert in alerts(event):
        post(url, pagerduty_event(event, secret(file), action, alert))


def pagerduty_event(event, routing_key, action, alert):
    return {
        "routing_key": routing_key,
        "dedup_key": dedup_key(event, alert),
        "event_action": action,
        "payload": {
            "summary": summary(event)[:1024],
            "source": event["cluster"],
            "severity": severity(event),
            "custom_details": advice(event),
        },
    }


def message_id(event, sender):
    """Is the same for each attempt, so that a mailbox can drop a repeated message."""
    page = json.dumps([event["cluster"], event["problem"], event["problem_change"], event.get("time")])
    domain = parseaddr(sender)[1].partition("@")[2] or "localhost"
    return f"<{hashlib.sha256(page.encode()).hexdigest()[:32]}@{domain}>"


def mail(event, sender, recipient, server="localhost"):
    message = EmailMessage()
    message["From"], message["To"], message["Date"] = sender, recipient, formatdate()
    message["Message-ID"] = message_id(event, sender)
    # A header would be decoded, so the headline is only in the body.
    message["Subject"] = f"{event['cluster']}: incident {event['problem_change']}: {event['finding']['rule']}"
    further = [] if has_ended(event) else [f"Then: {step}" for step in (event["finding"]["do"] or [])[1:]]
    message.set_content("\n\n".join([*lines(event), *further]))
    with smtplib.SMTP(server, timeout=TIMEOUT) as smtp:
        smtp.send_message(message)


def main():
    channels = {"slack": slack, "pagerduty": pagerduty, "mail": mail}
    if len(sys.argv) < 3 or sys.argv[1] not in channels:
        sys.exit(__doc__)
    event = json.load(sys.stdin.buffer)
    try:
        if "problem" in event:
            channels[sys.argv[1]](event, *sys.argv[2:])
    except urllib.error.HTTPError as error:
        reason = " ".join(error.read(500).decode(errors="replace").split())
        reason = "".join(filter(str.isprintable, reason))
        print(f"notify.py {sys.argv[1]}: {error}: {reason}", file=sys.stderr)
        # Other refusals can pass, or be put right in the file with the secret.
        sys.exit(REJECTED if error.code == 400 else 1)
    except OSError as error:
        sys.exit(f"notify.py {sys.argv[1]}: {error}")


main()
