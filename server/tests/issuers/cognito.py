"""A user pool in moto's Cognito. Prints its settings and tokens as one line, and serves until stdin ends."""

import json
import logging
import sys

import boto3
from moto.server import ThreadedMotoServer

REGION = "ap-southeast-1"
PASSWORD = "Only-for-tests-1"

logging.getLogger("werkzeug").setLevel(logging.ERROR)
server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
server.start()
url = "http://%s:%d" % server.get_host_and_port()
cognito = boto3.client("cognito-idp", REGION, endpoint_url=url, aws_access_key_id="test", aws_secret_access_key="test")
pool = cognito.create_user_pool(PoolName="holdfast")["UserPool"]["Id"]


def add_client(name):
    return cognito.create_user_pool_client(UserPoolId=pool, ClientName=name)["UserPoolClient"]["ClientId"]


def sign_in(client, name):
    return cognito.initiate_auth(
        ClientId=client, AuthFlow="USER_PASSWORD_AUTH", AuthParameters={"USERNAME": name, "PASSWORD": PASSWORD}
    )["AuthenticationResult"]


client = add_client("ours")
said = {
    "issuer": f"https://cognito-idp.{REGION}.amazonaws.com/{pool}",
    "jwks_url": f"{url}/{pool}/.well-known/jwks.json",
    "client": client,
}
for name in ["guest", "partner", "admin", "stranger"]:
    cognito.admin_create_user(UserPoolId=pool, Username=name)
    cognito.admin_set_user_password(UserPoolId=pool, Username=name, Password=PASSWORD, Permanent=True)
    if name != "stranger":
        cognito.create_group(UserPoolId=pool, GroupName=name)
        cognito.admin_add_user_to_group(UserPoolId=pool, Username=name, GroupName=name)
    said[name] = sign_in(client, name)["AccessToken"]
said["id_token"] = sign_in(client, "guest")["IdToken"]
said["of_other_client"] = sign_in(add_client("other"), "guest")["AccessToken"]
print(json.dumps(said), flush=True)
sys.stdin.read()
