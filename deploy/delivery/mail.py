"""Checks that SES can send from the site's domain. An apply succeeds even if it never will."""

from .command import FAILURES, aws


def warning(domain: str, dkim_zone: str) -> str | None:
    """This never fails a deployment, because the earlier release could send no mail either."""
    try:
        identity = aws("sesv2").get_email_identity(EmailIdentity=domain)
    except FAILURES as failure:
        return f"SES could not be asked whether it sends mail from {domain}: {failure}"
    zone = identity.get("DkimAttributes", {}).get("SigningHostedZone", dkim_zone)
    if zone != dkim_zone:
        return f'SES cannot verify {domain}, because its DKIM records are wrong: set dkim_zone = "{zone}" in options.'
    if not identity.get("VerifiedForSendingStatus"):
        return f"No mail leaves until SES has verified {domain}. If that lasts, see Mail in docs/operating/aws.md."
    return None
