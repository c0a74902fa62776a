#!/usr/bin/env python3
"""An on_finding program that tells of an incident when it begins, becomes critical, and ends.

    notify.py slack FILE                 FILE holds the address of the webhook
    notify.py pagerduty FILE [URL]       FILE holds the routing key
    notify.py mail FROM TO [HOST:PORT]   through the mail server on localhost, or this one

Secrets are in files, because arguments show in the process list. Headlines quote clients: keep them out of shells.
"""

import html
import json
import smtplib
import sys
import urllib.request
from datetime import timedelta
from email.message import EmailMessage
from email.utils import formatdate
from pathlib import Path

TIMEOUT = 20  # galeratop waits for 30 seconds


def severity(event):
    return "critical" if event["finding"]["level"] == 3 else "warning"


def summary(event):
    text = f"{severity(event)}: {event['finding']['title']}"
    if event["incident"] == "ended":
        lasted = timedelta(seconds=event.get("lasted_seconds", 0))
        text = f"resolved: now {event['headline']}. For {lasted} it was {text}"
    return " ".join(f"{event['cluster']}: {text}".split())


def post(url, body):
    request = urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=TIMEOUT).close()


def secret(file):
    return Path(file).read_text(encoding="utf-8-sig").strip()


def slack(event, file):
    # Slack reads <!channel> and links between angle brackets.
    post(secret(file), {"text": html.escape(summary(event), quote=False), "mrkdwn": False})


def pagerduty(event, file, url="https://events.pagerduty.com/v2/enqueue"):
    post(url, {
        "routing_key": secret(file),
        "dedup_key": "galeratop/" + event["cluster"],
        "event_action": "resolve" if event["incident"] == "ended" else "trigger",
        "payload": {"summary": summary(event)[:1024], "source": event["cluster"], "severity": severity(event)},
    })


def mail(event, sender, recipient, server="localhost"):
    message = EmailMessage()
    message["From"], message["To"], message["Date"] = sender, recipient, formatdate()
    # A header would be decoded, so the headline is only in the body.
    message["Subject"] = f"{event['cluster']}: incident {event['incident']}"
    advice = [] if event["incident"] == "ended" else [event["finding"]["why"], *(event["finding"]["do"] or [])]
    message.set_content("\n\n".join([summary(event), *advice]))
    with smtplib.SMTP(server, timeout=TIMEOUT) as smtp:
        smtp.send_message(message)


def main():
    channels = {"slack": slack, "pagerduty": pagerduty, "mail": mail}
    if len(sys.argv) < 3 or sys.argv[1] not in channels:
        sys.exit(__doc__)
    event = json.load(sys.stdin.buffer)
    try:
        if "incident" in event:
            channels[sys.argv[1]](event, *sys.argv[2:])
    except OSError as error:
        sys.exit(f"notify.py {sys.argv[1]}: {error}")


main()
